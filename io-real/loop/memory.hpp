// Returns unused memory to the operating system.
#pragma once

namespace io_real::loop {

/// Returns this thread's free memory to the operating system. The allocator does so automatically only while the thread
/// is allocating. An idle thread would otherwise keep the memory of a large response, even after other threads free it.
void return_free_memory();

/// Unmaps the code and read-only pages touched so far, most of which are only needed at startup. They stay in the page
/// cache and are faulted in again on demand.
void unmap_startup_pages();

}  // namespace io_real::loop
