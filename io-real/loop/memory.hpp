// Returns unused memory to the operating system.
#pragma once

namespace io_real::loop {

/// Returns this thread's free memory to the operating system. The allocator does so automatically only while the thread
/// is allocating. An idle thread would otherwise keep the memory of a large response, even after other threads free it.
void return_free_memory();

/// Once the process has grown to 160 MiB, its further heap gets transparent huge pages. A large state is read
/// at random, and with small pages most reads miss the TLB. A small agent is left alone, because it would only grow.
void use_huge_pages_when_large();
/// The same at once, for a process that is about to become large.
void use_huge_pages();

/// Unmaps the code and read-only pages touched so far, most of which are only needed at startup. They stay in the page
/// cache and are faulted in again on demand.
void unmap_startup_pages();

/// The same, but only if more pages of files are mapped than an idle agent needs, and only in a small process.
/// Call it between the steps of the start, and after a burst of work.
void limit_mapped_code();

}  // namespace io_real::loop
