// The requests that API users make, as templates of the form "METHOD target body":
//
//   <a|b>   one of the alternatives, of which the first is the simplest
//   @name   the phrase of that name
//   $name   the same, but with one value for the whole request; or a value that the users have learned
//   ' `     a double quote in JSON, and one inside a JSON string
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "io-sim/choices.hpp"

namespace simulator::api_users {

struct Phrase {
  std::string_view name;
  std::string_view text;
};

struct Template {
  std::string_view feature;  // a run uses only some of the features
  std::size_t weight;
  std::string_view text;
  bool is_invalid = false;
};

std::span<const Template> templates();
std::span<const Template> operator_templates();
std::span<const Phrase> operator_phrases();
/// The requests that give a run its first namespaces, policies and tokens.
std::span<const Template> first_requests();
/// Reads of everything that the templates can write, except for single variables and jobs.
std::span<const std::string_view> final_reads();

using Bindings = std::map<std::string, std::string, std::less<>>;

/// Fills in a template. `learned` returns the value of a name that is neither bound nor a phrase.
std::string expand(std::string_view text, io_sim::Stream& chance, Bindings& bindings,
                   const std::function<std::string(std::string_view)>& learned);

}  // namespace simulator::api_users
