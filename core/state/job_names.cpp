// A record is two texts: the job's key, and its names. A name is a Kind and a text. A text begins with its length.
#include "core/state/job_names.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <cstring>
#include <utility>

#include "core/describe/hash.hpp"
#include "core/model/packing.hpp"
#include "core/state/schema.hpp"

namespace core::state {
namespace {

using NameKind = JobNames::Kind;

constexpr std::uint64_t name_buckets = 1024;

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

/// Returns the first position from `at` on where `text` has `folded` in any case, or npos. It first compares only the
/// first and the last byte, at sixteen positions at once and without the bit that tells a letter's case.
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

void find_in_record(std::string_view key, std::string_view names, std::string_view wanted,
                    base::FunctionRef<void(const JobNames::Found&)> visit) {
  const std::size_t separator = key.find('\0');
  std::array<std::string_view, 4> scope{key.substr(0, separator), key.substr(separator + 1)};
  for (std::string_view rest = names; !rest.empty();) {
    const auto kind = static_cast<NameKind>(rest.front());
    rest.remove_prefix(1);
    const std::string_view name = take_sized(rest);
    if (kind == NameKind::group) scope[2] = name;
    if (kind == NameKind::task) scope[3] = name;
    const std::size_t at = find_folded(name, wanted, 0);
    if (at != std::string_view::npos) visit({kind, name, at, std::span(scope).first(scope_size(kind))});
  }
}

}  // namespace

void fold_case(std::string_view text, std::string& out) {
  out = text;
  for (char& c : out) c = folded_byte(c);
}

JobNames::Trigrams JobNames::trigrams_in(std::string_view text) {
  Trigrams out;
  std::uint32_t last = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    last = last << 8U | static_cast<unsigned char>(text[at]) | 0x20U;
    if (at >= 2) out[((last << 8U) * 0x9e3779b1U >> 23U) % out.size()] = true;
  }
  return out;
}

void JobNames::put(const model::Job& job) { replace(job, names_in(job)); }
void JobNames::erase(const model::Job& job) { replace(job, {}); }

// Without names, the job's record is removed.
void JobNames::replace(const model::Job& job, std::string_view names) {
  const std::string key = Jobs::key(job);
  describe::Hasher hasher;
  hasher.add(std::string_view(key));
  std::string number = std::to_string(hasher.value() % name_buckets);
  const Bucket* const bucket = buckets_.find(number);
  const std::string_view old = bucket != nullptr ? std::string_view(*bucket->records) : std::string_view();
  std::size_t before = 0;  // the size of the records with lower keys
  std::string_view after = old;
  for (std::string_view rest = old; !rest.empty(); after = rest) {
    const int order = take_sized(rest).compare(key);
    const std::string_view known = take_sized(rest);
    if (order > 0) break;
    if (order == 0 && known == names) return;
    if (order < 0) before = old.size() - rest.size();
  }
  std::string record;
  if (!names.empty()) {
    append_sized(record, key);
    append_sized(record, names);
  }
  std::string records;
  records.reserve(before + record.size() + after.size());
  records.append(old.substr(0, before)).append(record).append(after);
  if (records.empty()) return static_cast<void>(buckets_.erase(number));
  // A match lies within one name, so the sequences that span two records do not matter.
  const bool only_adds = bucket != nullptr && before + after.size() == old.size();
  const Trigrams trigrams = only_adds ? bucket->trigrams | trigrams_in(record) : trigrams_in(records);
  buckets_.insert_or_assign(std::move(number), {std::make_shared<const std::string>(std::move(records)), trigrams});
}

void JobNames::find(std::string_view folded, base::Budget& budget, base::FunctionRef<void(const Found&)> visit) const {
  const Trigrams wanted = trigrams_in(folded);
  for (auto it = buckets_.begin(); !it.at_end(); ++it) {
    if ((it->value.trigrams & wanted) != wanted) continue;
    const std::string_view records = *it->value.records;
    if (records.size() < folded.size()) continue;
    if (!budget.spend(5 + (records.size() - folded.size()) * (4 + folded.size()) / 64)) return;
    std::string_view rest = records;
    for (std::size_t match = find_folded(records, folded, 0); match != std::string_view::npos;) {
      const std::string_view key = take_sized(rest);
      const std::string_view names = take_sized(rest);
      const std::size_t end = records.size() - rest.size();
      if (end <= match) continue;
      find_in_record(key, names, folded, visit);
      match = find_folded(records, folded, end);
    }
  }
}

}  // namespace core::state
