// Fuzzes the template renderer and the parser for `env = true`. Each must deterministically return a result or an error
// with its position, within the limits.
#include <cstdint>
#include <cstdlib>
#include <map>
#include <string>
#include <string_view>

#include "core/template/env_file.hpp"
#include "core/template/template.hpp"

namespace {

using namespace core::templates;

std::string outcome_of(std::string_view text) {
  static const std::map<std::string, std::string> environment{{"NAME", "web"}, {"LIST", "a,b"}};
  const auto outcome =
      render({.text = text, .environment = &environment, .limits = {.output = 100'000, .steps = 50'000}});
  if (!outcome) {
    if (!outcome.error().message.starts_with("template: ") || outcome.error().line == 0) std::abort();
    return outcome.error().message;
  }
  const auto& rendered = std::get<Rendered>(*outcome);
  if (rendered.text.size() > 100'000) std::abort();
  return rendered.text;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  if (outcome_of(bytes) != outcome_of(bytes)) std::abort();
  const auto variables = parse_env_file(bytes);
  if (!variables && variables.error().line == 0) std::abort();
  return 0;
}
