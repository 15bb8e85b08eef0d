nomad_test(tests_core_jobspec core/jobspec LINK core_jobspec fmt::fmt)

# Again with freed memory overwritten. Sanitizers do not see what Debian's Boost.JSON reads.
add_test(NAME tests_core_jobspec.FreedMemory COMMAND tests_core_jobspec)
set_tests_properties(tests_core_jobspec.FreedMemory PROPERTIES TIMEOUT 600
  ENVIRONMENT "MALLOC_PERTURB_=165;GLIBC_TUNABLES=glibc.malloc.tcache_count=0")
