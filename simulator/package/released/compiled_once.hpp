// Kept for programs written against earlier releases, in which this macro also expanded to nothing.
#pragma once

#define NOMAD_COMPILED_ONCE(T)
