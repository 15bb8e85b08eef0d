#include "core/template/parser.hpp"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "core/template/lexer.hpp"
#include "core/template/unicode.hpp"

namespace core::templates {
namespace {

/// Whether a definition contains only whitespace, in which case it may be redefined.
bool is_empty(const std::vector<Statement>& statements) {
  return std::ranges::all_of(statements, [](const Statement& one) {
    return one.kind == Statement::Kind::text && trim_space(one.text).empty();
  });
}

class Parser {
 public:
  explicit Parser(const TemplateText& source)
      : source_(source), tokens_(read_tokens(source.text, source.left_delimiter, source.right_delimiter)) {}

  std::expected<Definitions, ParseError> parse() {
    std::vector<Statement> statements;
    while (!failed() && peek().kind != TokenKind::end_of_file) {
      if (peek().kind == TokenKind::left_delimiter && is_define()) {
        parse_definition();
        continue;
      }
      if (const auto end = parse_statement(statements); end != End::none) fail("unexpected " + describe_end(end));
    }
    if (!failed()) add(std::string(source_.name), std::move(statements));
    if (failed()) return std::unexpected(*error_);
    return std::move(definitions_);
  }

 private:
  /// The action that ended a statement list.
  enum class End { none, end, else_ };
  static std::string describe_end(End end) { return end == End::end ? "{{end}}" : "{{else}}"; }

  bool failed() const { return error_.has_value(); }
  /// Records the first parse error. As in Go, the error has the line number of the furthest token examined.
  void fail(const std::string& words) {
    if (failed()) return;
    const auto line = tokens_[furthest_].line;
    error_ = {line, fmt::format("template: {}:{}: {}", source_.name, line, words)};
  }

  const Token& peek() {
    furthest_ = std::max(furthest_, at_);
    return tokens_[at_];
  }
  const Token& next() {
    const Token& token = peek();
    if (at_ + 1 < tokens_.size()) ++at_;
    return token;
  }
  const Token& peek_word() {
    while (peek().kind == TokenKind::space) ++at_;
    return peek();
  }
  const Token& next_word() {
    peek_word();
    return next();
  }

  void unexpected(const Token& token, std::string_view context) {
    if (token.kind != TokenKind::error) return fail(fmt::format("unexpected {} in {}", describe(token), context));
    std::string started;
    if (action_line_ != 0 && action_line_ != token.line) {
      const auto* in_action = token.text == unclosed_action ? "" : " in action";
      started = fmt::format("{} started at {}:{}", in_action, source_.name, action_line_);
    }
    fail(token.text + started);
  }
  void expect(TokenKind kind, std::string_view context) {
    if (const auto& token = next_word(); token.kind != kind) unexpected(token, context);
  }

  void add(std::string name, std::vector<Statement> body) {
    const auto found = definitions_.find(name);
    if (found == definitions_.end() || is_empty(found->second)) {
      definitions_.insert_or_assign(std::move(name), std::move(body));
    } else if (!is_empty(body)) {
      fail("template: multiple definition of template " + quote(name));
    }
  }

  bool is_define() {
    const auto begin = at_;
    next();
    if (next_word().kind == TokenKind::define) return true;
    at_ = begin;
    return false;
  }

  /// Parses the body of a named template, which cannot access variables of the enclosing scope.
  void parse_body(std::string name, std::string_view context) {
    auto variables = std::exchange(variables_, {"$"});
    const auto ranges = std::exchange(ranges_, 0);
    std::vector<Statement> body;
    const auto end = parse_list(body);
    if (end == End::else_) fail(fmt::format("unexpected {{{{else}}}} in {}", context));
    if (!failed()) add(std::move(name), std::move(body));
    variables_ = std::move(variables);
    ranges_ = ranges;
  }

  void parse_definition() {
    constexpr std::string_view context = "define clause";
    auto name = parse_name(context);
    expect(TokenKind::right_delimiter, context);
    if (!failed()) parse_body(std::move(name), context);
  }

  std::string parse_name(std::string_view context) {
    const auto& token = next_word();
    if (token.kind != TokenKind::string) {
      unexpected(token, context);
      return {};
    }
    auto name = unquote(token.text);
    if (!name) fail("invalid syntax");
    return name.value_or("");
  }

  End parse_list(std::vector<Statement>& out) {
    if (++depth_ > max_nesting) fail("blocks are nested too deeply");
    auto end = End::none;
    while (!failed() && end == End::none) {
      if (peek_word().kind == TokenKind::end_of_file) {
        fail("unexpected EOF");
      } else {
        end = parse_statement(out);
      }
    }
    --depth_;
    return end;
  }

  End parse_statement(std::vector<Statement>& out) {
    const auto& token = next_word();
    if (token.kind == TokenKind::text) {
      out.push_back({Statement::Kind::text, token.place, token.text, {}, {}, {}});
      return End::none;
    }
    if (token.kind != TokenKind::left_delimiter) {
      unexpected(token, "input");
      return End::none;
    }
    action_line_ = token.line;
    const auto end = parse_action(out);
    action_line_ = 0;
    return end;
  }

  End parse_action(std::vector<Statement>& out) {
    const auto& token = peek_word();
    Statement statement{Statement::Kind::action, token.place, {}, {}, {}, {}};
    switch (token.kind) {
      case TokenKind::end:
        next();
        expect(TokenKind::right_delimiter, "end");
        return End::end;
      case TokenKind::else_:
        next();
        // For `else if` and `else with`, leave the rest of the action for parse_control() to read.
        if (peek_word().kind != TokenKind::if_ && peek().kind != TokenKind::with)
          expect(TokenKind::right_delimiter, "else");
        return End::else_;
      case TokenKind::break_:
      case TokenKind::continue_:
        next();
        parse_jump(token, statement);
        break;
      case TokenKind::if_:
      case TokenKind::with:
      case TokenKind::range:
        next();
        parse_control(token, statement);
        break;
      case TokenKind::block:
      case TokenKind::template_:
        next();
        parse_call(token.kind, statement);
        break;
      default:
        statement.pipeline = parse_pipeline("command", TokenKind::right_delimiter);
    }
    out.push_back(std::move(statement));
    return End::none;
  }

  void parse_jump(const Token& word, Statement& out) {
    out.kind = word.kind == TokenKind::break_ ? Statement::Kind::break_ : Statement::Kind::continue_;
    const auto written = "{{" + word.text + "}}";
    expect(TokenKind::right_delimiter, written);
    if (ranges_ == 0) fail(written + " outside {{range}}");
  }

  void parse_control(const Token& word, Statement& out) {
    const auto known = variables_.size();
    const auto kind = word.kind;
    const std::string context = word.text;
    const bool is_range = kind == TokenKind::range;
    out.kind = is_range                 ? Statement::Kind::range
               : kind == TokenKind::if_ ? Statement::Kind::if_
                                        : Statement::Kind::with;
    auto end = End::else_;
    for (bool more = true; more && !failed();) {
      Statement::Branch branch;
      branch.pipeline = parse_pipeline(context, TokenKind::right_delimiter);
      ranges_ += is_range ? 1 : 0;
      if (!failed()) end = parse_list(branch.body);
      ranges_ -= is_range ? 1 : 0;
      out.branches.push_back(std::move(branch));
      more = end == End::else_ && !is_range && peek().kind == kind;
      if (more) next();
    }
    if (end == End::else_ && !failed() && parse_list(out.otherwise) == End::else_) {
      fail("expected end; found {{else}}");
    }
    variables_.resize(known);
  }

  void parse_call(TokenKind kind, Statement& out) {
    const std::string_view context = kind == TokenKind::block ? "block clause" : "template clause";
    out.kind = Statement::Kind::call;
    peek_word();
    out.place = peek().place;
    out.text = parse_name(context);
    if (failed()) return;
    if (kind == TokenKind::template_ && peek_word().kind == TokenKind::right_delimiter) {
      next();
      return;
    }
    out.pipeline = parse_pipeline(context, TokenKind::right_delimiter);
    if (kind == TokenKind::block && !failed()) parse_body(out.text, context);
  }

  /// Parses the variables at the start of a pipeline: `$x :=`, `$x =`, or `$i, $x :=` in a range.
  void parse_declarations(std::string_view context, Pipeline& out) {
    while (!failed() && peek_word().kind == TokenKind::variable) {
      const auto begin = at_;
      const auto name = next().text;
      const auto& after = peek_word();
      const bool comma = after.kind == TokenKind::punctuation && after.text == ",";
      if (!comma && after.kind != TokenKind::assign && after.kind != TokenKind::declare) {
        at_ = begin;
        return;
      }
      next();
      out.variables.push_back(name);
      variables_.push_back(name);
      out.assigns = after.kind == TokenKind::assign;
      if (!comma) return;
      if (context != "range" || out.variables.size() >= 2)
        return fail(fmt::format("too many declarations in {}", context));
      const auto kind = peek_word().kind;
      if (kind != TokenKind::variable && kind != TokenKind::right_delimiter && kind != TokenKind::right_parenthesis) {
        return fail("range can only initialize variables");
      }
    }
  }

  Pipeline parse_pipeline(std::string_view context, TokenKind end) {
    Pipeline out;
    out.place = peek_word().place;
    parse_declarations(context, out);
    while (!failed()) {
      const auto& token = peek_word();
      if (token.kind == end) {
        next();
        check_pipeline(out, context);
        break;
      }
      if (!begins_operand(token.kind)) {
        unexpected(next(), context);
      } else {
        out.commands.push_back(parse_command());
      }
    }
    return out;
  }

  static bool begins_operand(TokenKind kind) {
    switch (kind) {
      case TokenKind::boolean:
      case TokenKind::character:
      case TokenKind::dot:
      case TokenKind::field:
      case TokenKind::identifier:
      case TokenKind::number:
      case TokenKind::nil:
      case TokenKind::string:
      case TokenKind::variable:
      case TokenKind::left_parenthesis:
        return true;
      default:
        return false;
    }
  }

  void check_pipeline(const Pipeline& pipeline, std::string_view context) {
    if (pipeline.commands.empty()) return fail(fmt::format("missing value for {}", context));
    for (std::size_t i = 1; i < pipeline.commands.size() && !failed(); ++i) {
      if (pipeline.commands[i].operands[0].kind <= Operand::Kind::text) {
        fail(fmt::format("non executable command in pipeline stage {}", i + 1));
      }
    }
  }

  Command parse_command() {
    Command out{peek_word().place, {}};
    while (!failed()) {
      peek_word();
      if (begins_operand(peek().kind)) out.operands.push_back(parse_operand());
      if (failed()) break;
      const auto& token = peek();
      if (token.kind == TokenKind::right_delimiter || token.kind == TokenKind::right_parenthesis) break;
      next();
      if (token.kind == TokenKind::pipe) break;
      if (token.kind != TokenKind::space) unexpected(token, "operand");
    }
    if (out.operands.empty()) fail("empty command");
    return out;
  }

  Operand parse_operand() {
    auto out = parse_term();
    if (failed() || peek().kind != TokenKind::field) return out;
    // As in Go, an error in a field chain such as `$x.A.B` is reported at the position of the second element, `.A`.
    const auto place = peek().place;
    std::vector<std::string> fields;
    while (peek().kind == TokenKind::field) fields.push_back(next().text.substr(1));
    if (out.kind <= Operand::Kind::text) {
      fail("unexpected . after term " + quote(out.word));
    } else if (out.kind == Operand::Kind::field || out.kind == Operand::Kind::variable) {
      out.place = place;
      out.fields.insert(out.fields.end(), fields.begin(), fields.end());
    } else {
      Operand chain{.kind = Operand::Kind::chain, .place = place, .fields = std::move(fields)};
      chain.of = std::make_shared<const Operand>(std::move(out));
      return chain;
    }
    return out;
  }

  Operand parse_term() {
    const auto& token = next();
    Operand out{.place = token.place, .word = token.text};
    switch (token.kind) {
      case TokenKind::identifier:
        out.kind = Operand::Kind::function;
        if (!source_.has_function(token.text)) fail(fmt::format("function {} not defined", quote(token.text)));
        break;
      case TokenKind::dot:
        out.kind = Operand::Kind::dot;
        break;
      case TokenKind::nil:
        out.kind = Operand::Kind::nil;
        break;
      case TokenKind::variable:
        out.kind = Operand::Kind::variable;
        if (std::ranges::find(variables_, token.text) == variables_.end()) {
          fail("undefined variable " + quote(token.text));
        }
        break;
      case TokenKind::field:
        out.kind = Operand::Kind::field;
        out.fields = {token.text.substr(1)};
        out.word.clear();
        break;
      case TokenKind::boolean:
        out.kind = Operand::Kind::boolean;
        out.literal = Value(token.text == "true");
        break;
      case TokenKind::string:
        parse_text(token, out);
        break;
      case TokenKind::left_parenthesis:
        parse_nested(out);
        break;
      default:
        parse_numeral(token, out);
    }
    return out;
  }

  void parse_text(const Token& token, Operand& out) {
    out.kind = Operand::Kind::text;
    auto text = unquote(token.text);
    if (!text) return fail("invalid syntax");
    out.literal = Value(std::move(*text));
  }

  void parse_numeral(const Token& token, Operand& out) {
    out.kind = Operand::Kind::number;
    auto number = parse_number(token.text);
    if (!number) return fail(number.error());
    out.number = *number;
  }

  void parse_nested(Operand& out) {
    out.kind = Operand::Kind::nested;
    out.word.clear();
    if (++depth_ > max_nesting) return fail("max expression depth exceeded");
    out.pipeline =
        std::make_shared<const Pipeline>(parse_pipeline("parenthesized pipeline", TokenKind::right_parenthesis));
    out.place = out.pipeline->place;
    --depth_;
  }

  const TemplateText& source_;
  std::vector<Token> tokens_;
  std::size_t at_ = 0, furthest_ = 0;
  std::size_t action_line_ = 0, depth_ = 0, ranges_ = 0;
  std::vector<std::string> variables_{"$"};
  Definitions definitions_;
  std::optional<ParseError> error_;
};

}  // namespace

std::expected<Definitions, ParseError> parse(const TemplateText& source) { return Parser(source).parse(); }

}  // namespace core::templates
