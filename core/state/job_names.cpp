// A record is two texts: the job's key, and its names. A name is a Kind and a text. A text begins with its length.
#include "core/state/job_names.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <cstdint>
#include <cstring>
#include <optional>
#include <utility>

#include "core/model/packing.hpp"
#include "core/state/schema.hpp"

namespace core::state {
namespace {

using NameKind = JobNames::Kind;

constexpr std::size_t name_kinds = static_cast<std::size_t>(NameKind::java_class) + 1;
// Only a block of one job is larger. Blocks are not merged, and one is deleted when it is empty.
constexpr std::size_t max_name_block_bytes = 4096;
constexpr std::string_view above_all_job_keys = "\xff";

void append_sized(std::string& out, std::string_view text) {
  model::pack_number(out, text.size());
  out += text;
}

std::string_view take_sized(std::string_view& in) {
  const std::size_t size = model::unpack_number(in);
  const std::string_view text = in.substr(0, size);
  in.remove_prefix(size);
  return text;
}

void append_name(std::string& out, NameKind kind, std::string_view name) {
  out += static_cast<char>(kind);
  append_sized(out, name);
}

void append_program(std::string& out, const model::Task& task) {
  struct Setting {
    std::string_view driver, key;
    NameKind kind;
  };
  static constexpr std::array settings{
      Setting{"docker", "image", NameKind::image}, Setting{"exec", "command", NameKind::command},
      Setting{"raw_exec", "command", NameKind::command}, Setting{"java", "class", NameKind::java_class}};
  const auto* const setting = std::ranges::find(settings, task.driver, &Setting::driver);
  if (setting == settings.end() || !task.config.is_object()) return;
  const boost::json::value* const value = task.config.get_object().if_contains(setting->key);
  if (value != nullptr && value->is_string()) append_name(out, setting->kind, value->get_string());
}

std::string names_in(const model::Job& job) {
  std::string out;
  out.reserve(128);
  append_name(out, NameKind::job, job.name);
  for (const model::TaskGroup& group : job.task_groups) {
    append_name(out, NameKind::group, group.name);
    for (const model::Service& service : group.services) append_name(out, NameKind::group_service, service.name);
    for (const model::Task& task : group.tasks) {
      append_name(out, NameKind::task, task.name);
      for (const model::Service& service : task.services) append_name(out, NameKind::task_service, service.name);
      append_program(out, task);
    }
  }
  return out;
}

std::size_t scope_size(NameKind kind) {
  if (kind == NameKind::job || kind == NameKind::group) return 2;
  return kind == NameKind::group_service || kind == NameKind::task ? 3 : 4;
}

char folded_byte(char c) { return c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c; }

template <class Visit>
void for_each_name(std::string_view names, const Visit& visit) {
  while (!names.empty()) {
    const auto kind = static_cast<NameKind>(names.front());
    names.remove_prefix(1);
    visit(kind, take_sized(names));
  }
}

std::array<std::string_view, 4> scope_of_job(std::string_view key) {
  const std::size_t separator = key.find('\0');
  return {key.substr(0, separator), key.substr(separator + 1)};
}

/// `kinds` has a bit for each kind of name to look at.
void find_in_record(std::string_view key, std::string_view names, std::string_view wanted, unsigned kinds,
                    base::FunctionRef<void(const JobNames::Found&)> visit) {
  auto scope = scope_of_job(key);
  for_each_name(names, [&](NameKind kind, std::string_view name) {
    if (kind == NameKind::group) scope[2] = name;
    if (kind == NameKind::task) scope[3] = name;
    if ((kinds >> static_cast<unsigned>(kind) & 1U) == 0) return;
    const std::size_t at = find_folded(name, wanted);
    if (at != std::string_view::npos) visit({kind, name, at, std::span(scope).first(scope_size(kind))});
  });
}

}  // namespace

/// What a search can know about some names without reading them.
class NameSummary {
 public:
  void add(std::string_view names) {
    for_each_name(names, [&](NameKind kind, std::string_view name) {
      std::optional<std::string>& least = least_[static_cast<std::size_t>(kind)];
      if (!least || name.size() < least->size() || (name.size() == least->size() && name < *least)) least = name;
      kinds_ |= 1U << static_cast<unsigned>(kind);
      for (std::size_t at = 0; at + 1 < name.size(); ++at)
        offsets_[slot(kind, name[at], name[at + 1])] |= std::uint32_t{1} << std::min(at, last_offset);
    });
  }

  /// Has a bit for each kind of which there is a name.
  unsigned kinds() const { return kinds_; }
  /// The first of the shortest names of that kind.
  std::string_view least(NameKind kind) const { return *least_[static_cast<std::size_t>(kind)]; }

  /// No name of that kind has the text before this offset. Returns nullopt if none has it at all.
  std::optional<std::size_t> earliest(NameKind kind, std::string_view text) const {
    std::int32_t starts = -1;
    // The signed shift repeats the highest bit, which stands for all later offsets.
    for (std::size_t at = 0; at + 1 < text.size() && at <= last_offset && starts != 0; ++at)
      starts &= static_cast<std::int32_t>(offsets_[slot(kind, text[at], text[at + 1])]) >> at;
    if (starts == 0) return std::nullopt;
    return std::countr_zero(static_cast<std::uint32_t>(starts));
  }

 private:
  static constexpr std::size_t last_offset = 31;
  static constexpr std::size_t slots = 256;

  static std::size_t slot(NameKind kind, char first, char second) {
    const auto byte = [](auto c) -> std::uint32_t { return static_cast<unsigned char>(c); };
    // The kinds are neighbours, because a search reads the same pair for each of them.
    return (((byte(first) << 8U | byte(second) | 0x2020U) * 0x9e3779b1U >> 24U) + byte(kind)) % slots;
  }

  unsigned kinds_ = 0;
  /// By the hash of a kind and two adjacent bytes in any case: a bit for each offset at which a name has them.
  std::array<std::uint32_t, slots> offsets_{};
  std::array<std::optional<std::string>, name_kinds> least_;
};

struct JobNames::Block {
  std::string records;  // sorted by key
  NameSummary summary;
};

void fold_case(std::string_view text, std::string& out) {
  out = text;
  for (char& c : out) c = folded_byte(c);
}

// It first compares only the first and the last byte, at sixteen positions at once and without the bit that tells a
// letter's case.
std::size_t find_folded(std::string_view text, std::string_view folded, std::size_t at) {
  using Lanes = unsigned char __attribute__((vector_size(16)));
  constexpr unsigned char case_bit = 0x20;
  const auto first = static_cast<unsigned char>(static_cast<unsigned char>(folded.front()) | case_bit);
  const auto last = static_cast<unsigned char>(static_cast<unsigned char>(folded.back()) | case_bit);
  const auto lanes_at = [&](std::size_t from) {
    Lanes lanes{};
    std::memcpy(&lanes, text.data() + from, sizeof lanes);
    return lanes | case_bit;
  };
  if (text.size() < folded.size()) return std::string_view::npos;
  for (const std::size_t end = text.size() - folded.size() + 1; at < end;) {
    const auto is_at = [&](std::size_t from) {
      return std::ranges::equal(text.substr(from, folded.size()), folded, {}, folded_byte);
    };
    if (end - at < sizeof(Lanes)) {
      if (is_at(at)) return at;
      ++at;
      continue;
    }
    const auto both = (lanes_at(at) == first) & (lanes_at(at + folded.size() - 1) == last);
    std::array<std::uint64_t, 2> halves{};
    std::memcpy(halves.data(), &both, sizeof both);
    if ((halves[0] | halves[1]) != 0)
      for (std::size_t lane = 0; lane < sizeof(Lanes); ++lane)
        if (both[lane] != 0 && is_at(at + lane)) return at + lane;
    at += sizeof(Lanes);
  }
  return std::string_view::npos;
}

void JobNames::put(const model::Job& job) { replace(job, names_in(job)); }
void JobNames::erase(const model::Job& job) { replace(job, {}); }

// Without names, the job's record is removed.
void JobNames::replace(const model::Job& job, std::string_view names) {
  const std::string key = Jobs::key(job);
  const auto found = blocks_.lower_bound(key);
  const Block* const block = found.at_end() ? nullptr : found->value.get();
  const std::string_view old = block != nullptr ? std::string_view(block->records) : std::string_view();
  std::size_t before = 0;  // the size of the records with lower keys
  std::string_view key_before;
  std::string_view after = old;
  for (std::string_view rest = old; !rest.empty(); after = rest) {
    const std::string_view other = take_sized(rest);
    const std::string_view known = take_sized(rest);
    const int order = other.compare(key);
    if (order > 0) break;
    if (order == 0 && known == names) return;
    if (order == 0) continue;
    before = old.size() - rest.size();
    key_before = other;
  }
  std::string record;
  if (!names.empty()) {
    append_sized(record, key);
    append_sized(record, names);
  }
  std::string bound = block != nullptr ? found->key : std::max(key, std::string(above_all_job_keys));
  // Keys often come in order, as in a restore. A full block then stays full.
  if (block != nullptr && !record.empty() && before == old.size() && before + record.size() > max_name_block_bytes) {
    blocks_.insert_or_assign(std::string(key_before), found->value);
    return store(std::move(bound), record);
  }
  std::string records;
  records.reserve(before + record.size() + after.size());
  records.append(old.substr(0, before)).append(record).append(after);
  if (records.empty()) return static_cast<void>(blocks_.erase(bound));
  const bool only_adds = block != nullptr && before + after.size() == old.size();
  if (!only_adds || records.size() > max_name_block_bytes) return store(std::move(bound), records);
  auto larger = std::make_shared<Block>(std::move(records), block->summary);
  larger->summary.add(names);
  blocks_.insert_or_assign(std::move(bound), std::move(larger));
}

void JobNames::store(std::string bound, std::string_view records) {
  const std::size_t wanted =
      records.size() > max_name_block_bytes ? std::min(records.size() / 2, max_name_block_bytes) : records.size();
  auto block = std::make_shared<Block>();
  std::string_view rest = records;
  std::string_view last_key;
  while (!rest.empty()) {
    std::string_view next = rest;
    const std::string_view key = take_sized(next);
    const std::string_view names = take_sized(next);
    if (!last_key.empty() && records.size() - next.size() > wanted) break;
    block->summary.add(names);
    last_key = key;
    rest = next;
  }
  block->records = records.substr(0, records.size() - rest.size());
  blocks_.insert_or_assign(rest.empty() ? bound : std::string(last_key), std::move(block));
  if (!rest.empty()) store(std::move(bound), rest);
}

std::string JobNames::all_records() const {
  std::string out;
  for (const auto& [bound, block] : blocks_) out += block->records;
  return out;
}

void JobNames::find(std::string_view folded, base::Budget& budget, base::FunctionRef<void(const Found&)> visit) const {
  find(folded, budget, visit, [](const Found&) { return true; });
}

void JobNames::find(std::string_view folded, base::Budget& budget, base::FunctionRef<void(const Found&)> visit,
                    base::FunctionRef<bool(const Found&)> wants) const {
  for (const auto& [bound, block] : blocks_) {
    const std::string_view records = block->records;
    unsigned kinds = 0;
    for (unsigned left = block->summary.kinds(); left != 0; left &= left - 1) {
      const auto kind = static_cast<NameKind>(std::countr_zero(left));
      const auto at = block->summary.earliest(kind, folded);
      if (!at) continue;
      std::string_view first = records;
      const auto scope = scope_of_job(take_sized(first));
      if (wants({kind, block->summary.least(kind), *at, std::span(scope).first(2)}))
        kinds |= 1U << static_cast<unsigned>(kind);
    }
    const std::size_t scanned = kinds == 0 ? 0 : records.size() - std::min(records.size(), folded.size() - 1);
    if (!budget.spend(5 + scanned * (4 + folded.size()) / 64)) return;
    if (scanned == 0) continue;
    std::string_view rest = records;
    for (std::size_t match = find_folded(records, folded); match != std::string_view::npos;) {
      const std::string_view key = take_sized(rest);
      const std::string_view names = take_sized(rest);
      const std::size_t end = records.size() - rest.size();
      if (end <= match) continue;
      find_in_record(key, names, folded, kinds, visit);
      match = find_folded(records, folded, end);
    }
  }
}

}  // namespace core::state
