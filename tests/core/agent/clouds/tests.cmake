nomad_test(tests_core_agent_clouds core/agent/clouds LINK core_agent_clouds)
