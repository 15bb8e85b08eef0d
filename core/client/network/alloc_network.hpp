// The network of one allocation: a namespace of its own, and what CNI plugins put into it.
//
// Invariants:
// - Nothing is made, or removed, before a record that says so is on the disk: whatever an agent was killed at, its next
//   life removes what there is and begins again.
// - Only a network that is whole, and recorded so, is up(): tasks start in no other.
// - What is made is removed in the reverse order, and the namespace last; is_gone() only when all of it is.
//
// After each answer of the host it tells AllocProgressed.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <utility>

#include "core/client/calls.hpp"
#include "core/client/network/cni.hpp"
#include "core/client/stored.hpp"

namespace core::client {

class CniHost;

class AllocNetwork {
 public:
  /// `stored` is what stored() has said in an earlier life of the agent.
  AllocNetwork(Calls& calls, CniHost& cni, std::string alloc_id, const std::optional<StoredNetwork>& stored);

  /// What plugins are told of the allocation.
  struct Plan {
    std::string config;  // a CNI network; empty: nothing but the loopback interface
    std::string bridge;  // with rules of its own for the host's packet filter; empty: none
    std::string subnet;
    std::string subnet_ipv6;
    boost::json::array port_mappings;
    std::map<std::string, std::string> args;
    bool is_held = false;     // the namespace is that of a driver's process (Driver::hold_network)
    std::string name_server;  // in place of those that the plugins name; empty: theirs
  };
  /// It is wanted. Does nothing when it is there, or on its way.
  void make(Turn& turn, const Plan& plan);
  /// It is wanted no more.
  void remove(Turn& turn);
  /// What was marked as saved is on the disk.
  void persisted(Turn& turn);
  void wake(Turn& turn);
  /// A driver is to hold the namespace, or need not any more. Once each.
  bool take_hold() { return std::exchange(hold_, false); }
  bool take_release() { return std::exchange(release_, false); }
  void held(Turn& turn, const drivers::NetworkHeld& held);
  /// One that is up is whole no more. It is made again once no task is in it.
  void lose(Turn& turn, const std::string& why);
  Instant deadline() const { return retry_at_; }

  bool is_up() const { return phase_ == Phase::up; }
  /// One that was up in an earlier life of the agent, until held() says that its holder is still there.
  bool awaits_holder() const { return awaits_holder_; }
  bool is_gone() const { return phase_ == Phase::none; }
  /// A newer stored() is to be written.
  bool has_changes() const { return changed_; }
  void mark_saved() { changed_ = false; }
  std::optional<StoredNetwork> stored() const;
  /// Why it could not be made, once, after the last try.
  std::optional<std::string> take_failure() { return std::exchange(failure_, std::nullopt); }
  const std::string& path() const { return attachment_.network_namespace; }
  /// Of one that is up; nothing: it has no address.
  std::optional<model::AllocNetworkStatus> status() const;

 private:
  enum class Phase {
    none,
    recording,  // that it is about to be made
    making,     // the namespace
    holding,    // a driver makes it, and then it takes the place of ours
    joining,
    allowing,  // traffic to the bridge
    adding,    // what plugins make, one after another
    up,
    closing,   // the record that it is whole no more
    left,      // by an earlier life of the agent, in a state that nobody knows
    listing,   // rules of the packet filter, after something has gone wrong
    purging,   // those that are left
    deleting,  // what the plugins have made
    pausing,   // before another try to remove what is still there
    unmaking,  // the namespace
    resting,   // before another try
  };

  void begin(Turn& turn);
  void fill(Turn& turn);
  void add_next(Turn& turn);
  void namespace_made(Turn& turn, const world::NetworkNamespaceMade& made);
  void program_ran(Turn& turn, const world::ProgramRan& ran);
  void added(Turn& turn, const world::ProgramRan& ran);
  void failed(Turn& turn, std::string why);
  void begin_removal(Turn& turn);
  void listed(Turn& turn, const world::ProgramRan& ran);
  void delete_next(Turn& turn);
  void removal_failed(std::string why);
  /// The removal has failed and begins again later. False: it has been tried often enough.
  bool pause_removal(const Turn& turn);
  void unmake(Turn& turn);
  void unmade(Turn& turn, const std::string& error);
  void run(Turn& turn, world::RunProgram program, Phase phase);
  void log(Turn& turn, world::LogLevel level, std::string message, const std::string& error) const;

  CniHost& cni_;
  Calls::Owner calls_;  // at most one is open
  std::string alloc_id_;
  Phase phase_ = Phase::none;
  bool wanted_ = false;
  Plan plan_;
  std::string config_;  // what the one that is there was made by
  CniNetwork network_;  // the same, read
  CniAttachment attachment_;
  std::size_t plugin_ = 0;  // the next to be called; while deleting: the last that was
  bool is_clean_ = true;    // all that was begun was answered: plugins remove it without help
  int removals_ = 0;        // tries, in a row
  std::string removal_error_;
  int tries_ = 0;  // to make it
  std::string first_error_;
  std::optional<std::string> failure_;
  bool changed_ = false;
  bool hold_ = false;
  bool awaits_holder_ = false;
  bool release_ = false;
  Instant retry_at_ = Instant::never();
};

}  // namespace core::client
