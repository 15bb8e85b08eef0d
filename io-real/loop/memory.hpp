// Returns unused memory to the operating system.
#pragma once

namespace io_real::loop {

/// Releases the allocator's free memory for this thread. The allocator does that by itself only while the thread
/// allocates, so an idle thread would keep the memory of a large response, even after other threads free it.
void return_free_memory();

/// Unmaps the code and read-only pages touched so far, most of which are only needed at startup. They stay in the page
/// cache and are faulted in again on demand.
void unmap_startup_pages();

}  // namespace io_real::loop
