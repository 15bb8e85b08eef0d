// The page's own files, as the build has put them into the program (embed.cmake).
#pragma once

#include <string>
#include <string_view>

namespace simulator::report {

std::string_view page_html();
std::string_view page_css();
/// data.js, draw.js, panels.js and view.js, one after the other.
std::string_view page_js();

/// The page of a rehearsal's answer.
std::string_view answer_html();
std::string_view answer_css();
std::string_view answer_js();

/// Fills in the places {{style}}, {{script}} and {{data}} of `html`. `json` may contain any user's text.
std::string filled_page(std::string_view html, std::string_view css, std::string_view js, std::string_view json);

}  // namespace simulator::report
