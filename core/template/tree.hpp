// The syntax tree of a template. Every node can be printed as source, because error messages quote the failing node.
#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "core/template/literal.hpp"
#include "core/template/value.hpp"

namespace core::templates {

struct Pipeline;

/// One operand of a command, such as a literal, a field or a function name.
struct Operand {
  enum class Kind {
    dot,
    nil,
    boolean,
    number,
    text,
    function,
    field,     // .A.B
    variable,  // $x.A.B
    nested,    // a pipeline in parentheses
    chain,     // (pipeline).A.B
  };
  Kind kind = Kind::dot;
  std::size_t place = 0;
  std::string word;                 // source text of the function name, variable name or literal
  std::vector<std::string> fields;  // set for a field, variable or chain
  Value literal;                    // the value of a boolean or string
  Number number;
  std::shared_ptr<const Pipeline> pipeline;  // set for a nested pipeline
  std::shared_ptr<const Operand> of;         // the first operand of a chain
};

struct Command {
  std::size_t place = 0;
  std::vector<Operand> operands;
};

struct Pipeline {
  std::size_t place = 0;
  std::vector<std::string> variables;
  bool assigns = false;  // true for assignment (=), false for declaration (:=)
  std::vector<Command> commands;
};

struct Statement {
  enum class Kind { text, action, break_, continue_, if_, with, range, call };
  struct Branch {
    Pipeline pipeline;
    std::vector<Statement> body;
  };
  Kind kind = Kind::text;
  std::size_t place = 0;
  std::string text;              // literal text, or the name of a called template
  Pipeline pipeline;             // used by an action or call; empty for a call without an argument
  std::vector<Branch> branches;  // one per condition for if and with; exactly one for range
  std::vector<Statement> otherwise;
};

/// All templates by name, including the top-level one.
using Definitions = std::map<std::string, std::vector<Statement>, std::less<>>;

std::string write(const Operand& operand);
std::string write(const Command& command);
std::string write(const Pipeline& pipeline);
std::string write(const Statement& statement);  // omits the body of a block

}  // namespace core::templates
