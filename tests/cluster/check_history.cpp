// Applies the simulator's rule LIN to the history of a real cluster. Standard input has one line for each request and
// each answer, in the order in which they happened:
//
//   USER begin KEY VALUE 0 0                  VALUE is "-" for a read
//   USER read KEY VALUE VERSION 0
//   USER wrote KEY VALUE VERSION EXPECTED
//   USER refused KEY VALUE FOUND EXPECTED
#include <iostream>
#include <map>
#include <optional>
#include <sstream>
#include <string>

#include "simulator/rules/api/linear.hpp"

namespace {

using simulator::checkers::Linear;

std::optional<std::string> judge(const std::string& line, Linear& linear, std::map<std::string, Linear::Began>& began) {
  std::istringstream words(line);
  std::string user, what, key, value;
  Linear::Version version = 0, expected = 0;
  if (!(words >> user >> what >> key >> value >> version >> expected)) return "expected four words and two numbers";
  if (what == "read") return linear.read(key, began[user], version, value);
  if (what == "wrote") return linear.wrote(key, began[user], version, value, expected);
  if (what == "refused") return linear.refused(key, began[user], expected, version);
  if (what != "begin") return "unknown operation";
  began[user] = value == "-" ? linear.begin(key) : linear.begin_write(key, value);
  return std::nullopt;
}

}  // namespace

int main() {
  Linear linear;
  std::map<std::string, Linear::Began> began;
  std::string line;
  for (int number = 1; std::getline(std::cin, line); ++number) {
    if (const auto wrong = judge(line, linear, began)) {
      std::cout << "line " << number << ": " << *wrong << '\n';
      return 1;
    }
  }
  std::cout << linear.operations() << " operations are linearizable\n";
}
