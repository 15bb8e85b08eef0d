// ENV: a process or container starts with what its job and its allocation say.
//
// Its variables are those of docs/jobs/environment.md, and it has no other of Nomad's and no token that the
// job does not ask for. Its arguments are interpolated. It has its user, its memory limit, its network, its ports, its
// host name, /etc/hosts and /etc/resolv.conf.
//
// The rules are written here a second time, and use nothing of core/client. Values that may have changed since the
// task was prepared (metadata of the node, templates that read something) are not judged.
#pragma once

#include <optional>
#include <string>

#include "core/model/allocation.hpp"
#include "core/model/node.hpp"
#include "io-sim/host.hpp"

namespace simulator::checkers {

/// What is wrong, in a sentence.
std::optional<std::string> wrong_environment(const io_sim::Host& host, const core::model::Node& node,
                                             const core::model::Allocation& alloc, const io_sim::Launch& launch);

}  // namespace simulator::checkers
