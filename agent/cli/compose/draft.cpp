#include "agent/cli/compose/draft.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <re2/re2.h>

#include "agent/cli/output/columns.hpp"

namespace agent::cli::compose {
namespace {

constexpr std::size_t min_password_bytes = 6;  // shorter values occur in other text by chance

bool is_secret_option(const std::string& word) {
  static const RE2 option(R"((?i)--?[\w.-]*(pass|password|secret|token|api-?key|auth))");
  return RE2::FullMatch(word, option);
}

}  // namespace

Block& Block::set(std::string_view name, const std::string& value) {
  attributes += fmt::format("{} = {}\n", name, value);
  return *this;
}

void Block::set_map(const std::string& name, const Variables& values) {
  static const RE2 identifier(R"([A-Za-z_][\w-]*)");
  if (values.empty()) return;
  const bool is_block =
      std::ranges::all_of(values, [](const auto& one) { return RE2::FullMatch(one.first, identifier); });
  Block& map = add(is_block ? name : name + " =");
  for (const auto& [key, value] : values) map.set(is_block ? key : quote(key), value);
}

Block& Block::add(std::string_view type, std::string_view label) {
  return blocks.emplace_back(Block{std::string(type) + (label.empty() ? "" : ' ' + quote(label))});
}

Block& Block::only(const std::string& type) {
  const auto found = std::ranges::find(blocks, type, &Block::header);
  return found != blocks.end() ? *found : add(type);
}

std::string Block::body() const {
  std::string out = attributes;
  for (const Block& block : blocks)
    out += fmt::format("{}{} {{\n{}}}\n", out.empty() ? "" : "\n", block.header, block.body());
  return out;
}

std::string list_of(const std::vector<std::string>& values) {
  const std::string line = join(values, ", ");
  return line.size() <= 80 ? '[' + line + ']' : "[\n" + join(values, ",\n") + ",\n]";
}

std::string sanitized(std::string text, char replacement, std::string_view kept) {
  std::ranges::replace_if(
      text, [&](char c) { return std::isalnum(static_cast<unsigned char>(c)) == 0 && !kept.contains(c); }, replacement);
  return text;
}

bool sounds_secret(std::string_view name) {
  static const RE2 secret(
      R"((?i)pass|pwd|secret|token|key($|[^a-z])|credential|private|salt|dsn|webhook|auth($|[._]user)|(^|_)pw$|\.env\b)");
  static const RE2 location("(?i)_(FILE|PATH|DIR)$");
  const re2::StringPiece text(name.data(), name.size());
  return RE2::PartialMatch(text, secret) && !RE2::PartialMatch(text, location);
}

bool contains_secret(std::string_view text) {
  static const RE2 secret(
      R"(PRIVATE KEY|\b(sk_live_|sk-|ghp_|github_pat_|glpat-|xox[bp]-|AKIA)[\w-]{8}|://[^/\s@:]*:[^\s@$][^\s@]*@|(?i)(password|passwd|pwd|secret|token|[a-z]_key|apikey)["']?[ \t]*([=:]|>)[ \t]*["']?[^\s$"'{<]|requirepass +[^\s$"]|identified by)",
      RE2::Latin1);
  return RE2::PartialMatch({text.data(), text.size()}, secret);
}

Variables find_passwords(const Node& services) {
  Variables out;
  std::string others;  // a password such as "postgres" is also a user's or an image's name
  const auto add = [&](const std::string& name, const std::string& value) {
    if (value.size() >= min_password_bytes && !value.starts_with('/')) out.emplace(value, name);
  };
  for (const Node& service : services.children) {
    others += service.key + '\n' + service["image"].text + '\n';
    for (const Node& entry : service["environment"].children) {
      if (sounds_secret(entry.key)) add(entry.key, entry.text);
      if (entry.key.contains("USER") || entry.key.ends_with("_DB") || entry.key.ends_with("DATABASE"))
        others += entry.text + '\n';
    }
    const auto& words = service["command"].children;
    for (std::size_t i = 1; i < words.size(); ++i)
      if (is_secret_option(words[i - 1].text) && !words[i].text.starts_with('-')) add("argument", words[i].text);
  }
  std::erase_if(out, [&](const auto& one) { return others.contains(one.first); });
  return out;
}

std::string Draft::store(const std::string& name, const std::string& value) {
  // Keys that start with "_" are left to the command that runs the jobs.
  std::string key = sanitized(name, '_');
  if (key.empty() || std::isalpha(static_cast<unsigned char>(key[0])) == 0) key.insert(0, "v");
  const std::string stem = key;
  for (int n = 2; file.secrets.try_emplace(key, value).first->second != value; ++n) key = fmt::format("{}_{}", stem, n);
  return key;
}

std::string Draft::hidden(const std::string& name, const std::string& value) {
  reads_secrets = true;
  return fmt::format("\"${{secret.compose.{}}}\"", store(name, value));
}

std::string Draft::expression(const Node& scalar, bool is_config) {
  static const RE2 opening(R"(([$%])\{)");
  const std::string whole = project.text(scalar);
  settings += whole + '\n';
  std::string text = whole;
  // The client interpolates `config` once more.
  if (is_config) RE2::GlobalReplace(&text, opening, "\\1\\1{");
  // A control character stands for each secret until the text is quoted, which spells it \u0001.
  Variables used, candidates = passwords;
  if (const auto found = project.interpolated.find(scalar.place); found != project.interpolated.end())
    for (const auto& [name, value] : found->second)
      if (!value.empty() && (sounds_secret(name) || (value.size() > min_password_bytes && value != project.name)))
        candidates[value] = name;
  for (const auto& [value, name] : candidates) {
    if (!whole.contains(value)) continue;
    if (RE2::GlobalReplace(&text, RE2::QuoteMeta(value), "$\1") == 0 || !used.empty()) return hidden("argument", whole);
    used[name] = value;
  }
  if (contains_secret(text) || text.contains("$$\1") || whole.contains('\1') || whole.contains("$\\u0001"))
    return hidden(scalar.key.empty() ? "argument" : scalar.key, whole);
  std::string out = quote(text);
  for (const auto& [name, value] : used) {
    const std::string reference = hidden(name, value);
    RE2::GlobalReplace(&out, R"(\$\\u0001)", reference.substr(1, reference.size() - 2));
  }
  return out;
}

std::vector<std::string> Draft::expressions(const Node& list, bool is_config) {
  std::vector<std::string> out;
  const auto items = project.each(list);
  // A secret with quotes or spaces may have changed when the command was split, and could not be found in it.
  bool hides_all = false;
  if (const auto found = project.interpolated.find(list.place);
      found != project.interpolated.end() && !list.text.empty())
    for (const auto& [name, value] : found->second)
      hides_all |= sounds_secret(name) &&
                   std::ranges::none_of(items, [&](const Node& item) { return item.text.contains(value); });
  for (std::size_t i = 0; i < items.size(); ++i) {
    const bool follows_option = i > 0 && is_secret_option(items[i - 1].text) && !items[i].text.starts_with('-');
    const bool is_hidden = (hides_all || follows_option) && !items[i].text.empty();
    out.push_back(is_hidden ? hidden("argument", project.text(items[i])) : expression(items[i], is_config));
  }
  return out;
}

}  // namespace agent::cli::compose
