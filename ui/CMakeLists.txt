# Bundles and compresses the web UI's scripts and styles into one C++ source file.
find_program(ESBUILD esbuild REQUIRED)
find_file(XTERM_JS xterm/lib/xterm.js PATHS /usr/share/nodejs REQUIRED)
find_path(JS_MODULES react-dom/client.js PATHS /usr/share/nodejs REQUIRED)
find_path(CODEMIRROR lib/codemirror.js PATHS /usr/share/javascript/codemirror REQUIRED)
file(GLOB_RECURSE sources CONFIGURE_DEPENDS *.js *.css *.html *.svg)
add_custom_command(OUTPUT ui_files.cpp
  COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/embed.py --esbuild ${ESBUILD} --xterm ${XTERM_JS}
    --modules ${JS_MODULES} --codemirror ${CODEMIRROR} ui_files.cpp
  DEPENDS embed.py licenses.txt ${sources} ${XTERM_JS} VERBATIM)
add_library(ui_files STATIC ${CMAKE_CURRENT_BINARY_DIR}/ui_files.cpp)
target_include_directories(ui_files PRIVATE ${PROJECT_SOURCE_DIR})
set_target_properties(ui_files PROPERTIES DISABLE_PRECOMPILE_HEADERS ON UNITY_BUILD OFF)
