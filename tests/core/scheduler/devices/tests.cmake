nomad_test(tests_core_scheduler_devices core/scheduler/devices LINK core_scheduler)
target_sources(tests_core_scheduler_devices PRIVATE core/scheduler/web_job.cpp core/scheduler/world.cpp)
