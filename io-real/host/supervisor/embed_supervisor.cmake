# cmake -DPROGRAM=file -DSOURCE=file -P embed_supervisor.cmake generates the source of supervisor_program_bytes(). If
# PROGRAM is unset, that function returns an empty span.
set(bytes "")
if(PROGRAM)
  file(READ ${PROGRAM} bytes HEX)
  string(REGEX REPLACE "(................................)" "\\1\n" bytes "${bytes}")
  string(REGEX REPLACE "([0-9a-f][0-9a-f])" "0x\\1," bytes "${bytes}")
endif()
file(WRITE ${SOURCE} "#include \"io-real/host/supervisor/supervisor_program.hpp\"
std::span<const unsigned char> io_real::host::supervisor_program_bytes() {
  static const unsigned char bytes[] = {\n${bytes}0};
  return {bytes, sizeof bytes - 1};
}\n")
