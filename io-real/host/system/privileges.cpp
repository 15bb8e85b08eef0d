#include "io-real/host/system/privileges.hpp"

#include <grp.h>
#include <sys/capability.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <memory>
#include <type_traits>

namespace io_real::host {
namespace {

struct Free {
  void operator()(void* held) const { ::cap_free(held); }
};
using Capabilities = std::unique_ptr<std::remove_pointer_t<cap_t>, Free>;
using CapabilityVectors = std::unique_ptr<std::remove_pointer_t<cap_iab_t>, Free>;

bool take_ids(const TaskUser& user) {
  const std::vector<gid_t> groups(user.groups.begin(), user.groups.end());
  const auto gid = static_cast<gid_t>(user.gid);
  const auto uid = static_cast<uid_t>(user.uid);
  return ::setgroups(groups.size(), groups.data()) == 0 && ::setresgid(gid, gid, gid) == 0 &&
         ::setresuid(uid, uid, uid) == 0;
}

}  // namespace

std::optional<std::uint64_t> capability_number(const std::string& name) {
  std::string known = name;
  std::ranges::transform(known, known.begin(), [](unsigned char byte) { return std::tolower(byte); });
  if (!known.starts_with("cap_")) known.insert(0, "cap_");
  cap_value_t number = 0;
  if (::cap_from_name(known.c_str(), &number) != 0 || number >= ::cap_max_bits()) return std::nullopt;
  return static_cast<std::uint64_t>(number);
}

bool become_user(const TaskUser& user) { return take_ids(user); }

bool become_confined_user(const TaskUser& user, const std::vector<std::uint64_t>& capabilities) {
  // Changing the user would otherwise drop all capabilities, including the right to set them.
  if (::prctl(PR_SET_KEEPCAPS, 1, 0, 0, 0) != 0 || !take_ids(user)) return false;
  const Capabilities held(::cap_get_proc());
  const Capabilities kept(::cap_init());
  const CapabilityVectors vectors(::cap_iab_init());
  if (!held || !kept || !vectors) return false;
  for (cap_value_t each = 0; each < ::cap_max_bits(); ++each) {
    cap_flag_value_t has = CAP_CLEAR;
    ::cap_get_flag(held.get(), each, CAP_PERMITTED, &has);  // an agent in a container may lack some capabilities
    const bool given = has == CAP_SET && std::ranges::find(capabilities, each) != capabilities.end();
    // In libcap, CAP_IAB_BOUND lists the blocked capabilities.
    if (::cap_iab_set_vector(vectors.get(), given ? CAP_IAB_AMB : CAP_IAB_BOUND, each, CAP_SET) != 0) return false;
    for (const auto flag : {CAP_PERMITTED, CAP_EFFECTIVE, CAP_INHERITABLE})
      if (given && ::cap_set_flag(kept.get(), flag, 1, &each, CAP_SET) != 0) return false;
  }
  return ::cap_fill(held.get(), CAP_EFFECTIVE, CAP_PERMITTED) == 0 && ::cap_set_proc(held.get()) == 0 &&
         ::cap_iab_set_proc(vectors.get()) == 0 && ::cap_set_proc(kept.get()) == 0 &&
         ::prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0) == 0;
}

}  // namespace io_real::host
