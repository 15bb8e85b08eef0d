// The version of this program. CMakeLists.txt and scripts/package read it from here. It is not a compiler option,
// because a new version would then recompile every source.
#pragma once

#define NOMAD_VERSION "0.6.0"
