// What a confined process left, looked through before it counts: who owns it, and what it holds. No link is followed.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <string>

namespace io_real::fetch {

struct Owner {
  uid_t uid = 0;
  gid_t gid = 0;
};

/// `name` in the open `folder`, with all that is in it. Gives it to `owner` when we are root; takes setuid and the like
/// away. "" or the error, which names what is wrong. `max_bytes` 0: no limit.
std::string take_over(int folder, const std::string& name, const Owner& owner, std::uint64_t max_bytes);

}  // namespace io_real::fetch
