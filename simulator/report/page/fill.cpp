#include "simulator/report/page/source.hpp"

namespace simulator::report {
namespace {

// JSON within a <script>: nothing in it may look like the script's end, or like a comment's beginning.
std::string within_script(std::string_view text) {
  std::string out;
  out.reserve(text.size());
  for (const char c : text) {
    if (c == '<')
      out += "\\u003c";
    else
      out += c;
  }
  return out;
}

// Everything of the page is ours but the run, which goes in last, so that nothing in it is taken for a place.
std::string filled(std::string_view page, std::string_view place, std::string_view with) {
  const auto found = page.find(place);
  std::string out(page.substr(0, found));
  out += with;
  out += page.substr(found + place.size());
  return out;
}

}  // namespace

std::string filled_page(std::string_view html, std::string_view css, std::string_view js, std::string_view json) {
  return filled(filled(filled(html, "{{style}}", css), "{{script}}", js), "{{data}}", within_script(json));
}

}  // namespace simulator::report
