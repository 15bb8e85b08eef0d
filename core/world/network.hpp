// Network namespaces of allocations, which isolate tasks from the host's interfaces and ports. CNI plugins set up the
// interfaces, addresses and rules (RunProgram in work.hpp).
//
// A namespace belongs to the allocation. It survives agent restarts and is found again by name.
#pragma once

#include <string>

#include <boost/describe/class.hpp>

#include "core/world/work.hpp"

namespace core::world {

/// Effect: create the allocation's namespace if it does not exist. Answered by NetworkNamespaceMade.
struct MakeNetworkNamespace {
  WorkToken token;
  std::string alloc_id;
};
struct NetworkNamespaceMade {
  WorkToken token;
  std::string path;  // processes join the namespace through this path
  bool was_there = false;
  std::string error;
};
/// Effect: remove the namespace's name. The namespace is freed when its last process exits. Answered by
/// NetworkNamespaceRemoved.
struct RemoveNetworkNamespace {
  WorkToken token;
  std::string alloc_id;
};
struct NetworkNamespaceRemoved {
  WorkToken token;
  std::string error;
};

BOOST_DESCRIBE_STRUCT(MakeNetworkNamespace, (), (token, alloc_id))
BOOST_DESCRIBE_STRUCT(NetworkNamespaceMade, (), (token, path, was_there, error))
BOOST_DESCRIBE_STRUCT(RemoveNetworkNamespace, (), (token, alloc_id))
BOOST_DESCRIBE_STRUCT(NetworkNamespaceRemoved, (), (token, error))

}  // namespace core::world
