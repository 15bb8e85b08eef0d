#include "simulator/property/gossip_operations.hpp"

#include <algorithm>
#include <charconv>
#include <optional>

#include <fmt/format.h>

#include "simulator/property/gossip_mix.hpp"
#include "simulator/property/gossip_pool.hpp"

namespace simulator::property {

using namespace std::chrono_literals;

namespace {

constexpr const char* ways_to_start[] = {" starts and joins", " starts from its snapshot", " starts alone"};

struct GossipText {
  std::size_t members;
  std::string name(std::size_t member) const { return GossipPool::name(member % members); }

  // All of its nanoseconds: a line is to do the same when it is read again.
  static std::string ms(core::Duration time) {
    std::string out = fmt::format("{}.{:06}", time / 1ms, (time % 1ms).count());
    out.erase(out.find_last_not_of('0') + 1);
    if (out.back() == '.') out.pop_back();
    return out;
  }

  std::string operator()(const PassTime& pass) const { return ms(pass.time) + " ms pass"; }
  std::string operator()(const StartMember& start) const {
    return name(start.member) + ways_to_start[static_cast<std::size_t>(start.how)];
  }
  std::string operator()(const KillMember& kill) const { return name(kill.member) + " is killed"; }
  std::string operator()(const LeaveMember& leave) const { return name(leave.member) + " leaves"; }
  std::string operator()(const ForceLeaveMember& leave) const {
    return name(leave.by) + " is told to force " + name(leave.member) + " out";
  }
  std::string operator()(const SplitPool& split) const {
    std::string one;
    for (std::size_t i = 0; i < std::min<std::size_t>(members, 64); ++i)
      if (split.side >> i & 1) one += name(i);
    if (split.only_a_link) return "the link is cut: " + one;
    return fmt::format("the pool splits: {} | the others", one.empty() ? "nobody" : one);
  }
  std::string operator()(const HealPool&) const { return "the network heals"; }
  std::string operator()(const LoseDatagrams& lose) const {
    return fmt::format("{}% of datagrams are lost", lose.percent % 101);
  }
  std::string operator()(const StallMember& stall) const {
    return fmt::format("{} neither sends nor receives for {} ms", name(stall.member), ms(stall.time));
  }
};

// Reads what GossipText writes, from left to right.
class Words {
 public:
  Words(std::string_view line, std::size_t members) : left_(line), members_(members) {}

  bool skip(std::string_view words) {
    if (!left_.starts_with(words)) return false;
    left_.remove_prefix(words.size());
    return true;
  }
  std::optional<std::size_t> member() {
    if (left_.empty() || left_[0] < 'a' || static_cast<std::size_t>(left_[0] - 'a') >= members_) return std::nullopt;
    const auto member = static_cast<std::size_t>(left_[0] - 'a');
    left_.remove_prefix(1);
    return member;
  }
  std::optional<std::uint64_t> number() {
    std::uint64_t out = 0;
    const auto [stopped, error] = std::from_chars(left_.data(), left_.data() + left_.size(), out);
    if (error != std::errc{}) return std::nullopt;
    left_.remove_prefix(static_cast<std::size_t>(stopped - left_.data()));
    return out;
  }
  /// Milliseconds, with up to six places behind the point.
  std::optional<core::Duration> ms() {
    const auto whole = number();
    if (!whole || *whole > static_cast<std::uint64_t>(longest_time / 1ms)) return std::nullopt;
    core::Duration out = static_cast<std::int64_t>(*whole) * 1ms;
    if (!skip(".")) return out;
    core::Duration place = 100us;
    const std::size_t before = left_.size();
    for (; !left_.empty() && left_[0] >= '0' && left_[0] <= '9'; left_.remove_prefix(1), place /= 10) {
      if (place == core::Duration{}) return std::nullopt;
      out += (left_[0] - '0') * place;
    }
    return left_.size() < before ? std::optional(out) : std::nullopt;
  }
  bool ended() const { return left_.empty(); }

 private:
  static constexpr core::Duration longest_time = 24h;

  std::string_view left_;
  std::size_t members_;
};

std::optional<GossipOperation> read_of_member(Words& words) {
  const auto member = words.member();
  if (!member) return std::nullopt;
  for (std::size_t how = 0; how < std::size(ways_to_start); ++how)
    if (words.skip(ways_to_start[how])) return StartMember{*member, static_cast<StartMember::How>(how)};
  if (words.skip(" is killed")) return KillMember{*member};
  if (words.skip(" leaves")) return LeaveMember{*member};
  if (words.skip(" is told to force ")) {
    const auto other = words.member();
    return other && words.skip(" out") ? std::optional(ForceLeaveMember{*member, *other}) : std::nullopt;
  }
  if (!words.skip(" neither sends nor receives for ")) return std::nullopt;
  const auto time = words.ms();
  return time && words.skip(" ms") ? std::optional(StallMember{*member, *time}) : std::nullopt;
}

std::optional<GossipOperation> read(Words& words) {
  if (words.skip("the network heals")) return HealPool{};
  if (SplitPool split{0, words.skip("the link is cut: ")}; split.only_a_link || words.skip("the pool splits: ")) {
    if (!words.skip("nobody"))
      while (const auto member = words.member()) split.side |= std::uint64_t{1} << *member;
    return split.only_a_link || words.skip(" | the others") ? std::optional(split) : std::nullopt;
  }
  Words rest = words;
  if (const auto percent = rest.number(); percent && *percent <= 100 && rest.skip("% of datagrams are lost")) {
    words = rest;
    return LoseDatagrams{*percent};
  }
  rest = words;
  if (const auto time = rest.ms(); time && rest.skip(" ms pass")) {
    words = rest;
    return PassTime{*time};
  }
  return read_of_member(words);
}

}  // namespace

GossipOperations draw_gossip_operations(core::Rng& rng, std::size_t members, std::size_t count) {
  const GossipMix mix(rng, members);
  GossipOperations out;
  for (; count > 0; --count) mix.add_step(rng, out);
  return out;
}

std::expected<GossipOperation, std::string> parse_operation(std::string_view line, std::size_t members) {
  Words words(line, members);
  const auto operation = read(words);
  if (operation && words.ended()) return *operation;
  return std::unexpected(
      fmt::format("\"{}\" is not a valid operation for a pool of {} members", line.substr(0, 80), members));
}

std::string text(const GossipOperation& operation, std::size_t members) {
  return std::visit(GossipText{members}, operation);
}

}  // namespace simulator::property
