# Rehearsals, compared with runs of the full simulator.
nomad_test(tests_simulator_rehearse simulator/rehearse LINK simulator simulator_rehearse agent_cli core_jobspec fmt::fmt)
