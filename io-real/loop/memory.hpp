// Gives memory back to the system that the process no longer needs.
#pragma once

namespace io_real::loop {

/// What the allocator keeps for this thread. It does that by itself only while the thread allocates, so one that falls
/// idle after a long list would keep all of it, and whatever other threads free of it later.
void return_free_memory();

/// Unmaps the pages of code and constants that were touched so far. Most of them only served to start. They stay in the
/// page cache, from where those that are needed come back.
void unmap_startup_pages();

}  // namespace io_real::loop
