nomad_test(tests_core_migration core/migration LINK core_jobspec core_migration)

# Runs the tests again with freed memory overwritten, because sanitizers do not cover Debian's Boost.JSON library.
add_test(NAME tests_core_migration.FreedMemory COMMAND tests_core_migration)
set_tests_properties(tests_core_migration.FreedMemory PROPERTIES TIMEOUT 600
  ENVIRONMENT "MALLOC_PERTURB_=165;GLIBC_TUNABLES=glibc.malloc.tcache_count=0")
