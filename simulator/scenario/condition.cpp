#include "simulator/scenario/condition.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/base/text.hpp"
#include "simulator/scenario/values.hpp"

namespace simulator {
namespace {

using QuantityKind = Quantity::Kind;
using Op = Comparison::Op;

constexpr std::array<QuantityPhrase, 17> all_quantities{{
    {"job", "running", QuantityKind::job_running, true,
     "allocations of the job that have a process on their host and are not being stopped"},
    {"job", "serving", QuantityKind::job_serving, true,
     "running allocations whose main tasks run, whose host is reachable and whose checks would pass"},
    {"job", "pending", QuantityKind::job_pending, true, "pending allocations, except stopped ones"},
    {"job", "complete", QuantityKind::job_complete, true, "complete allocations, except stopped ones"},
    {"job", "failed", QuantityKind::job_failed, true, "failed allocations of the job"},
    {"job", "lost", QuantityKind::job_lost, true, "lost allocations of the job"},
    {"job", "live", QuantityKind::job_live, true, "non-terminal allocations of the job"},
    {"nodes", "ready", QuantityKind::nodes_ready, false, "clients that are ready"},
    {"nodes", "down", QuantityKind::nodes_down, false, "clients that are down"},
    {"nodes", "known", QuantityKind::nodes_known, false, "clients that have registered"},
    {"servers", "up", QuantityKind::servers_up, false, "servers whose process is running"},
    {"servers", "alive", QuantityKind::servers_alive, false,
     "servers that are alive in the leader's gossip member list"},
    {"voters", "", QuantityKind::voters, false, "voters in the leader's configuration"},
    {"leaders", "", QuantityKind::leaders, false, "servers in the leader state"},
    {"evaluations", "pending", QuantityKind::evaluations_pending, false, "evaluations waiting for a scheduler"},
    {"evaluations", "blocked", QuantityKind::evaluations_blocked, false, "evaluations waiting for capacity"},
    {"tasks", "running", QuantityKind::tasks_running, false, "tasks running on client hosts"},
}};

constexpr std::array<std::pair<std::string_view, Op>, 6> ops{{{"!=", Op::unequal},
                                                              {"<=", Op::at_most},
                                                              {">=", Op::at_least},
                                                              {"=", Op::equal},
                                                              {"<", Op::less},
                                                              {">", Op::more}}};

struct Piece {
  std::string_view text;
  std::size_t offset;
};

// The piece for `text`, which begins at `offset`, without the spaces around it.
Piece piece_at(std::string_view text, std::size_t offset) {
  const std::string_view inner = core::base::trimmed(text, " ");
  return {inner, offset + static_cast<std::size_t>(inner.data() - text.data())};
}

std::optional<Quantity> phrase_of(const std::vector<std::string_view>& words) {
  for (const QuantityPhrase& phrase : all_quantities) {
    const std::size_t length = 1 + (phrase.named ? 1 : 0) + (phrase.verb.empty() ? 0 : 1);
    if (words.size() != length || words[0] != phrase.subject) continue;
    if (!phrase.verb.empty() && words.back() != phrase.verb) continue;
    return Quantity{phrase.kind, phrase.named ? std::string(words[1]) : "", "", {}};
  }
  return std::nullopt;
}

std::expected<Quantity, ConditionError> parse_quantity(Piece piece) {
  constexpr std::string_view count_of = "count of ";
  if (piece.text.starts_with(count_of)) {
    std::string hint;
    const std::string_view what = piece.text.substr(count_of.size());
    auto happening = parse_happening(what, hint);
    if (!happening)
      return std::unexpected(
          ConditionError{piece.offset + count_of.size(), fmt::format("\"{}\"", what), happening_wanted, hint});
    return Quantity{QuantityKind::count_of, "", "", std::move(*happening)};
  }
  auto words = words_of(piece.text);
  if (auto found = phrase_of(words)) return std::move(*found);
  if (words.size() > 2 && words[words.size() - 2] == "in") {
    const std::string_view region = words.back();
    words.resize(words.size() - 2);
    if (auto found = phrase_of(words)) {
      found->region = region;
      return std::move(*found);
    }
  }
  std::vector<std::string> known;
  for (const QuantityPhrase& phrase : all_quantities) {
    std::string name(phrase.subject);
    if (phrase.named) name += fmt::format(" {}", words.size() == 3 ? words[1] : "NAME");
    if (!phrase.verb.empty()) name += fmt::format(" {}", phrase.verb);
    known.push_back(std::move(name));
  }
  return std::unexpected(ConditionError{piece.offset, fmt::format("\"{}\"", piece.text), condition_wanted,
                                        nearest(piece.text, {known.begin(), known.end()})});
}

std::expected<Comparison, ConditionError> parse_comparison(Piece piece) {
  for (std::size_t i = 0; i < piece.text.size(); ++i) {
    for (const auto& [sign, op] : ops) {
      if (!piece.text.substr(i).starts_with(sign)) continue;
      auto quantity = parse_quantity(piece_at(piece.text.substr(0, i), piece.offset));
      if (!quantity) return std::unexpected(quantity.error());
      const Piece number = piece_at(piece.text.substr(i + sign.size()), piece.offset + i + sign.size());
      const auto count = parse_count(number.text);
      if (!count || count->low != count->high)
        return std::unexpected(
            ConditionError{number.offset, fmt::format("\"{}\"", number.text), "a whole number up to 100000", ""});
      return Comparison{std::move(*quantity), op, count->low};
    }
  }
  // Without a sign it is something that happens: at least once.
  std::string hint;
  auto happening = parse_happening(piece.text, hint);
  if (happening) return Comparison{Quantity{QuantityKind::count_of, "", "", std::move(*happening)}, Op::at_least, 1};
  return std::unexpected(ConditionError{piece.offset, fmt::format("\"{}\"", piece.text), condition_wanted, hint});
}

}  // namespace

std::expected<Condition, ConditionError> parse_condition(std::string_view text) {
  constexpr std::string_view conjunction = " and ";
  Condition out;
  out.text = text;
  std::size_t from = 0;
  for (;;) {
    const auto next = text.find(conjunction, from);
    auto one = parse_comparison(piece_at(text.substr(from, next - from), from));
    if (!one) return std::unexpected(one.error());
    out.all.push_back(std::move(*one));
    if (next == std::string_view::npos) return out;
    from = next + conjunction.size();
  }
}

std::span<const QuantityPhrase> quantity_phrases() { return all_quantities; }

std::string quantity_text(const Quantity& quantity) {
  if (quantity.kind == QuantityKind::count_of) return "count of " + happening_text(quantity.of);
  for (const QuantityPhrase& phrase : all_quantities)
    if (phrase.kind == quantity.kind)
      return fmt::format("{}{}{}{}{}", phrase.subject, quantity.job.empty() ? "" : " " + quantity.job,
                         phrase.verb.empty() ? "" : " ", phrase.verb,
                         quantity.region.empty() ? "" : " in " + quantity.region);
  return "";
}

bool holds(const Comparison& comparison, std::uint64_t value) {
  switch (comparison.op) {
    case Op::equal:
      return value == comparison.number;
    case Op::unequal:
      return value != comparison.number;
    case Op::less:
      return value < comparison.number;
    case Op::at_most:
      return value <= comparison.number;
    case Op::more:
      return value > comparison.number;
    case Op::at_least:
      return value >= comparison.number;
  }
  return false;
}

}  // namespace simulator
