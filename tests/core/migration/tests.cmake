nomad_test(tests_core_migration core/migration LINK core_jobspec core_migration)

# Again with freed memory overwritten. Sanitizers do not see what Debian's Boost.JSON reads.
add_test(NAME tests_core_migration.FreedMemory COMMAND tests_core_migration)
set_tests_properties(tests_core_migration.FreedMemory PROPERTIES TIMEOUT 600
  ENVIRONMENT "MALLOC_PERTURB_=165;GLIBC_TUNABLES=glibc.malloc.tcache_count=0")
