#include "core/template/function.hpp"

#include <algorithm>

#include "core/crypto/seal.hpp"

namespace core::templates {
namespace {

Functions make_functions() {
  Functions out;
  add_go_functions(out);
  add_comparisons(out);
  add_text_functions(out);
  add_parsers(out);
  add_encoders(out);
  add_arithmetic(out);
  add_collections(out);
  add_sources(out);
  add_services(out);
  add_debug_functions(out);
  add_sprig_functions(out);
  return out;
}

void replace_all(std::string& words, const std::string& what, std::string_view with) {
  for (auto at = words.find(what); at != std::string::npos; at = words.find(what, at + with.size())) {
    words.replace(at, what.size(), with);
  }
}

}  // namespace

namespace {

// Collects the strings in a secret value that must be redacted. An item of a Nomad variable is a record, so its printed
// text is collected. Very short Vault strings are skipped, because they would match unrelated text.
void add_secret_texts(const Value& value, std::vector<std::string>& out) {
  constexpr std::size_t shortest = 4;
  if (value.is_text()) {
    if (value.text().size() >= shortest) out.push_back(value.text());
  } else if (value.is_map()) {
    for (const auto& [key, item] : value.map().entries) add_secret_texts(item, out);
  } else if (value.is_list()) {
    for (const Value& item : value.list()) add_secret_texts(item, out);
  } else if (value.kind() == Type::Kind::record && value.record().printed) {
    out.push_back(*value.record().printed);
  } else if (value.kind() == Type::Kind::record) {
    for (const auto& [name, item] : value.record().fields) add_secret_texts(item, out);
  }
}

}  // namespace

bool Context::spend(std::uint64_t steps) {
  if (steps > steps_) hopeless_ = true;
  steps_ -= std::min(steps, steps_);
  return !hopeless_;
}

std::size_t Context::room() const {
  return std::min<std::uint64_t>(request.limits.output, steps_ * bytes_a_step) + bytes_a_step;
}

std::expected<std::optional<Value>, std::string> Context::find(const Dependency& wanted) {
  static const Source nothing{};
  std::size_t bytes = 1024 + wanted.subject.size();  // cost of building and looking up the dependency's name
  for (const std::string& argument : wanted.arguments) bytes += argument.size();
  if (!spend(bytes / bytes_a_step)) return too_much();
  auto found = (request.source ? *request.source : nothing).find(wanted);
  if (!found) {
    hopeless_ = true;
  } else if (!*found) {
    note_missing(wanted);
  } else {
    if (!used_names_.insert(wanted.name()).second) return found;
    used.push_back(wanted);
    if (wanted.kind == Dependency::Kind::nomad_variable || wanted.kind == Dependency::Kind::outside)
      add_secret_texts(**found, secrets_);
  }
  return found;
}

Result Context::read(const Dependency& wanted, const Value& otherwise) {
  auto found = find(wanted);
  if (!found) return Fault(found.error());
  if (!*found || (*found)->is_nil()) return otherwise;
  return std::move(**found);
}

std::string Context::draw(std::size_t size, std::string_view purpose) {
  constexpr std::uint64_t steps_a_draw = 20;
  spend(steps_a_draw + purpose.size() / bytes_a_step);
  return crypto::derive(crypto::sha256(request.secret), crypto::sha256(purpose), std::to_string(draws_++), size);
}

void Context::note_missing(const Dependency& wanted) {
  if (missing_names_.insert(wanted.name()).second) missing.push_back(wanted);
}

std::string Context::redacted(std::string words) const {
  std::vector<std::string> values = secrets_;
  // Redact the longest first, because one value may contain another.
  std::ranges::stable_sort(values, std::ranges::greater(), &std::string::size);
  for (const auto& value : values) {
    if (!value.empty()) replace_all(words, value, "[redacted]");
  }
  return words;
}

const Functions& functions() {
  static const Functions all = make_functions();
  return all;
}

const Functions& functions(const Request& request) {
  return request.functions != nullptr ? *request.functions : functions();
}

}  // namespace core::templates
