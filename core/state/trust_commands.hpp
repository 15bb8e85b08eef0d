// The commands of a managed cluster; level 5.
#pragma once

#include <optional>

#include "core/model/acl.hpp"
#include "core/model/trust.hpp"

namespace core::state {

/// Refused unless the stored row has the modify_index of `trust`, or there is none and that is 0.
struct SetClusterTrust {
  model::ClusterTrust trust{};
  std::vector<model::ClusterMember> members{};  // the first ones
};
BOOST_DESCRIBE_STRUCT(SetClusterTrust, (), (trust, members))

/// Uses up one use of the member's join token, if it names one. Changes nothing if the key has joined before.
struct AddMember {
  model::ClusterMember member{};
  std::optional<model::AclToken> token{};  // for a server's CLI
  WallTime time{};
};
BOOST_DESCRIBE_STRUCT(AddMember, (), (member, token, time))

/// Replaces the certificates of those members that still exist.
struct RenewCertificates {
  std::vector<model::ClusterMember> members{};
};
BOOST_DESCRIBE_STRUCT(RenewCertificates, (), (members))

/// Revokes a member's key and deletes its ACL token.
struct RemoveMember {
  std::string key_id{};
  bool only_marks = false;  // it only becomes `leaving`
};
BOOST_DESCRIBE_STRUCT(RemoveMember, (), (key_id, only_marks))

}  // namespace core::state
