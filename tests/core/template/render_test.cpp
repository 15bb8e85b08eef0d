// Tests external dependencies, limits, delimiters, denied functions and renderer robustness.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include "core/template/json.hpp"
#include "core/template/records.hpp"
#include "core/template/template.hpp"
#include "tests/core/template/support.hpp"

namespace tests::templates {
namespace {

using namespace core::templates;

/// A template source that looks up values by dependency name. A missing value is reported as not yet known.
/// Dependencies of the kinds `consul` and `outside` are passed to the base class.
class Known final : public Source {
 public:
  std::map<std::string, Value> values;
  std::expected<std::optional<Value>, std::string> find(const Dependency& wanted) const override {
    if (wanted.kind == Dependency::Kind::consul || wanted.kind == Dependency::Kind::outside)
      return Source::find(wanted);
    const auto found = values.find(wanted.name());
    return found == values.end() ? std::nullopt : std::optional(found->second);
  }
};

std::string render_with(const Request& request) {
  const auto outcome = render(request);
  return outcome ? text_of(*outcome) : "error: " + outcome.error().message;
}
std::string render_text(std::string_view text, const Source* source = nullptr) {
  return render_with({.text = text, .environment = &environment, .source = source});
}

TEST(Template, TellsWhatIsMissingInTheOrderOfItsUse) {
  const Known nothing;
  EXPECT_EQ(
      render_text(
          "{{ file \"b\" }}{{ range nomadService \"web\" }}{{ .Address }}{{ end }}{{ file \"a\" }}{{ file \"b\" }}",
          &nothing),
      "missing: file(b) nomad.service(web) file(a)");
  EXPECT_EQ(render_text("{{ nomadServices }}{{ nomadVarExists \"a/b\" }}{{ with nomadVar \"a/b\" }}{{ .x }}{{ end }}",
                        &nothing),
            "missing: nomad.services nomad.var.get(a/b@default.global) nomad.var.block(a/b@default.global)");
}

TEST(Template, AFailureOverWhatIsMissingIsNone) {
  Known known;
  constexpr std::string_view text = "{{ (index (nomadService \"web\") 0).Port }}";
  EXPECT_EQ(render_text(text, &known), "missing: nomad.service(web)");
  known.values["nomad.service(web)"] = service_instances({{.name = "web", .port = 80}});
  EXPECT_EQ(render_text(text, &known), "80");
  known.values["nomad.service(web)"] = service_instances({});
  EXPECT_EQ(render_text(text, &known),
            "error: template: :1:4: executing \"\" at <index (nomadService \"web\") 0>: error calling index: reflect: "
            "slice index out of range");
}

TEST(Template, ReadsFiles) {
  Known known;
  known.values["file(/local/a)"] = Value("text");
  const auto outcome = render({.text = "<{{ file \" /local/a \" }}>{{ file \"\" }}", .source = &known});
  ASSERT_TRUE(outcome && std::holds_alternative<Rendered>(*outcome));
  const auto& rendered = std::get<Rendered>(*outcome);
  EXPECT_EQ(rendered.text, "<text>");
  ASSERT_EQ(rendered.used.size(), 1U);
  EXPECT_EQ(rendered.used[0].kind, Dependency::Kind::file);
  EXPECT_EQ(rendered.used[0].subject, "/local/a");
}

TEST(Template, ReadsServingInstancesSeparately) {
  Known known;
  known.values["nomad.service(web)"] = service_instances({{.name = "web"}, {.name = "web"}});
  known.values["nomad.service(web|serving)"] = service_instances({{.name = "web"}});
  known.values["nomad.service(v1.web@eu|serving:2|k)"] = service_instances({{.name = "web"}});
  known.values["nomad.services(|serving)"] = service_names({{"web", {}}});
  EXPECT_EQ(render_text(R"({{ len (nomadService "web") }}{{ len (nomadService "web|serving") }})", &known), "21");
  EXPECT_EQ(render_text(R"({{ len (nomadService 2 "k" "v1.web@eu|serving") }})", &known), "1");
  EXPECT_EQ(render_text(R"({{ len (nomadServices "|serving") }})", &known), "1");
  EXPECT_TRUE(render_text(R"({{ nomadService "web|passing" }})", &known).contains("the only filter is"));
}

TEST(Template, ReadsServices) {
  Known known;
  known.values["nomad.service(web)"] =
      service_instances({{.name = "web", .address = "10.0.0.1", .port = 80, .tags = {"b", "a"}},
                         {.name = "web", .address = "10.0.0.2", .port = 81}});
  known.values["nomad.service(v1.web@eu:2|k)"] = service_instances({{.name = "web", .address = "x"}});
  known.values["nomad.services"] = service_names({{"web", {"a"}}, {"db", {}}});
  EXPECT_EQ(
      render_text(
          "{{ range nomadService \"web\" }}{{ .Address }}:{{ .Port }}{{ .Tags }}{{ .Tags.Contains \"a\" }} {{ end }}",
          &known),
      "10.0.0.1:80[a b]true 10.0.0.2:81[]false ");
  EXPECT_EQ(render_text("{{ range nomadService 2 \"k\" \"v1.web@eu\" }}{{ .Address }}{{ end }}", &known), "x");
  EXPECT_EQ(render_text("{{ range nomadServices }}{{ .Name }}{{ .Tags }}{{ end }}", &known), "db[]web[a]");
  EXPECT_EQ(render_text("{{ range $t, $s := nomadService \"web\" | byTag }}{{ $t }}{{ len $s }}{{ end }}", &known),
            "a1b1");
  EXPECT_EQ(
      render_text("{{ range $p, $s := nomadService \"web\" | byPort }}{{ $p }}={{ (index $s 0).Address }} {{ end }}",
                  &known),
      "80=10.0.0.1 81=10.0.0.2 ");
  EXPECT_EQ(
      render_text("{{ nomadService \"a b\" }}", &known),
      "error: template: :1:3: executing \"\" at <nomadService \"a b\">: error calling nomadService: nomad.service: "
      "invalid format: \"a b\"");
}

TEST(Template, ReadsVariables) {
  Known known;
  const VariableMetadata about{.name_space = "default", .path = "app/db", .modify_index = 7};
  known.values["nomad.var.block(app/db@default.global)"] = variable_items(about, {{"user", "u"}, {"pass", "s3cret"}});
  known.values["nomad.var.get(app/db@default.global)"] = variable_items(about, {{"user", "u"}});
  known.values["nomad.var.get(app/no@default.global)"] = Value();
  known.values["nomad.var.block(app/no@default.global)"] = Value();
  known.values["nomad.var.list(app/@default.global)"] = variable_list({about});
  known.values["nomad.var.list(none@default.global)"] = variable_list({});
  EXPECT_EQ(render_text("{{ with nomadVar \"/app/db/\" }}{{ .user }}:{{ .pass }}{{ .Keys }}{{ .Metadata.Path }}{{ "
                        ".Parent.ModifyIndex }}{{ end }}",
                        &known),
            "u:s3cret[pass user]app/db7");
  EXPECT_EQ(render_text("{{ range $k, $v := nomadVar \"app/db\" }}{{ $k }}={{ $v }} {{ end }}", &known),
            "pass=s3cret user=u ");
  EXPECT_EQ(render_text("{{ range (nomadVar \"app/db\").Tuples }}{{ .K }}={{ .V }} {{ end }}", &known),
            "pass=s3cret user=u ");
  EXPECT_EQ(render_text("{{ nomadVar \"app/db\" | toJSON }}", &known), R"({"pass":"s3cret","user":"u"})");
  EXPECT_EQ(render_text("{{ nomadVarExists \"app/db\" }}{{ nomadVarExists \"app/no\" }}", &known), "truefalse");
  EXPECT_EQ(render_text("{{ nomadVar \"app/no\" }}", &known), "missing: nomad.var.block(app/no@default.global)");
  EXPECT_EQ(render_text("{{ range nomadVarList \"app/\" }}{{ . }}{{ end }}{{ nomadVarList \"none\" }}", &known),
            "app/db[]");
  EXPECT_EQ(render_text("{{ nomadVarListSafe \"none\" }}", &known), "missing: nomad.var.list(none@default.global)");
}

TEST(Template, NamesTheRemedyForAnItemThatIsUsedAsText) {
  Known known;
  known.values["nomad.var.block(a@default.global)"] = variable_items({}, {{"mode", "fast"}});
  for (const std::string use : {".mode | split `,`", "eq .mode `x`", "ne `x` .mode", "lt .mode `x`"}) {
    const std::string error = render_text("{{ with nomadVar `a` }}{{ " + use + " }}{{ end }}", &known);
    EXPECT_TRUE(error.starts_with("error: ") && error.contains("write .Value")) << error;
  }
  EXPECT_FALSE(render_text("{{ eq 1 `x` }}").contains(".Value"));
}

TEST(Template, KeepsVariablesOutOfMessages) {
  Known known;
  known.values["nomad.var.block(a@default.global)"] = variable_items({}, {{"pass", "s3cret"}, {"part", "s3"}});
  EXPECT_EQ(render_text("{{ with nomadVar \"a\" }}{{ parseInt .pass.Value }}{{ end }}", &known),
            "error: template: :1:26: executing \"\" at <parseInt .pass.Value>: error calling parseInt: parseInt: "
            "strconv.ParseInt: parsing \"[redacted]\": invalid syntax");
}

TEST(Template, SaysWhichFunctionNeedsWhatIsNotHere) {
  EXPECT_EQ(render_text("a\n{{ key \"x\" }}"),
            "error: template: :2:3: executing \"\" at <key \"x\">: error calling key: the function \"key\" needs "
            "access to Consul, which is not set up for this task");
  // The error is reported even if another dependency is missing.
  const Known nothing;
  EXPECT_TRUE(render_text("{{ file \"x\" }}{{ secret \"y\" }}", &nothing)
                  .ends_with("needs access to Vault, which is not set up for this task"));
}

TEST(Template, DeniedFunctions) {
  const std::vector<std::string> none;
  const std::vector<std::string> sprig{"sprig_*", "*JSON"};
  EXPECT_TRUE(
      render_text("{{ executeTemplate \"x\" . }}").ends_with("error calling executeTemplate: function is disabled"));
  EXPECT_EQ(render_with({.text = "{{ define \"x\" }}a{{ end }}{{ executeTemplate \"x\" }}", .denied = none}), "a");
  EXPECT_TRUE(render_with({.text = "{{ sprig_upper \"a\" }}", .denied = sprig}).ends_with("function is disabled"));
  EXPECT_TRUE(render_with({.text = "{{ toJSON 1 }}", .denied = sprig}).ends_with("function is disabled"));
  EXPECT_EQ(render_with({.text = "{{ toUpper \"a\" }}", .denied = sprig}), "A");
  EXPECT_TRUE(render_with({.text = "{{ plugin \"a\" }}", .denied = none})
                  .ends_with("templates cannot run programs in this version"));
}

TEST(Template, DelimitersNamesAndPlaces) {
  EXPECT_EQ(render_with({.text = "{{ x }} [[- \"a\" -]] b", .left_delimiter = "[[", .right_delimiter = "]]"}),
            "{{ x }}ab");
  EXPECT_EQ(render_with({.text = "<% if true %>a<% end %>", .left_delimiter = "<%", .right_delimiter = "%>"}), "a");
  const auto parse = render({.text = "\n\n{{ x }}", .name = "job.tpl"});
  ASSERT_FALSE(parse);
  EXPECT_EQ(parse.error().message, "template: job.tpl:3: function \"x\" not defined");
  EXPECT_EQ(parse.error().stage, Error::Stage::parse);
  EXPECT_EQ(parse.error().line, 3U);
  const auto execute = render({.text = "\n  {{ len 1 }}", .name = "t"});
  ASSERT_FALSE(execute);
  EXPECT_EQ(execute.error().message, "template: t:2:5: executing \"t\" at <len 1>: error calling len: len of type int");
  EXPECT_EQ(execute.error().stage, Error::Stage::execute);
  EXPECT_EQ(execute.error().line, 2U);
  EXPECT_EQ(execute.error().column, 5U);
}

TEST(Template, TellsTheTimeItIsGiven) {
  constexpr core::WallTime now{1'795'349'788'123'456'789};
  const auto at = [&](std::string_view text) { return render_with({.text = text, .now = now}); };
  EXPECT_EQ(at("{{ timestamp }}"), "2026-11-22T12:16:28Z");
  EXPECT_EQ(at("{{ timestamp \"unix\" }}"), "1795349788");
  EXPECT_EQ(at("{{ timestamp \"Mon, 2 Jan 06 03:04:05.000 PM MST -0700\" }}"),
            "Sun, 22 Nov 26 12:16:28.123 PM UTC +0000");
  EXPECT_EQ(at("{{ timestamp \"2006-01-02T15:04:05.999999999Z07:00 Monday January _2 002 Month\" }}"),
            "2026-11-22T12:16:28.123456789Z Sunday November 22 326 Month");
}

/// Renders with a thousandth of the step limit, so that the test reaches the limit quickly.
std::string render_limited(std::string_view text) {
  return render_with({.text = text, .limits = {.output = 100'000, .steps = 20'000}});
}

TEST(Template, EndsWithinItsLimits) {
  for (const std::string_view text : {
           "{{ range loop 1000000000000 }}{{ end }}",
           "{{ range 9000000000000000000 }}{{ end }}",
           "{{ $x := \"aaaaaaaa\" }}{{ range loop 100 }}{{ $x = print $x $x }}{{ end }}",
           "{{ $x := sprig_list 1 }}{{ range loop 100 }}{{ $x = sprig_list $x $x }}{{ end }}{{ toJSON $x | len }}",
           "{{ $x := sprig_list 1 }}{{ range loop 100 }}{{ $x = sprig_list $x $x }}{{ end }}{{ toYAML $x | len }}",
           "{{ $x := sprig_list 1 }}{{ range loop 100 }}{{ $x = sprig_list $x $x }}{{ end }}{{sprig_deepCopy $x|len}}",
           "{{ sprig_repeat 1000000000000 \"x\" }}",
           "{{ indent 1000000000000 \"x\" }}",
           "{{ printf \"%999999d%999999d\" 1 2 }}",
           "{{ sprig_until 1000000000000 }}",
           "{{ sprig_seq 4000000000000000000 }}",
       }) {
    EXPECT_TRUE(render_limited(text).ends_with("the template takes too much time or memory"))
        << text << render_limited(text);
  }
  EXPECT_TRUE(render_limited("{{ $x := sprig_list 1 }}{{ range loop 100 }}{{ $x = sprig_list $x $x }}{{ end }}{{ $x }}")
                  .ends_with("the output is larger than 100000 bytes"));
  EXPECT_TRUE(render_limited("{{ range loop 10000 }}01234567890123456789{{ end }}")
                  .ends_with("the output is larger than 100000 bytes"));
}

TEST(Template, NestsAsDeepAsTheStackGoes) {
  EXPECT_TRUE(render_text("{{ define \"x\" }}{{ template \"x\" }}{{ end }}{{ template \"x\" }}")
                  .ends_with("exceeded maximum template depth (400)"));
  EXPECT_EQ(render_text(std::string(1000, '(')), std::string(1000, '('));
  EXPECT_EQ(render_text("{{ " + std::string(1000, '(')), "error: template: :1: max expression depth exceeded");
  std::string nested;
  for (int i = 0; i < 1000; ++i) nested += "{{ if true }}";
  EXPECT_EQ(render_text(nested), "error: template: :1: blocks are nested too deeply");
  std::string chain = "{{ if false }}";
  for (int i = 0; i < 5000; ++i) chain += "{{ else if false }}";
  EXPECT_EQ(render_text(chain + "{{ else }}x{{ end }}"), "x");
}

TEST(Template, MapsThatWouldHoldThemselvesAreRefused) {
  EXPECT_TRUE(render_text("{{ $a := sprig_dict }}{{ $b := sprig_dict \"a\" $a }}{{ $x := sprig_set $a \"b\" $b }}")
                  .ends_with("a map cannot contain itself"));
  EXPECT_TRUE(render_text("{{ scratch.MapSet \"m\" \"a\" 1 }}{{ scratch.MapSet \"m\" \"a\" (scratch.Get \"m\") }}")
                  .ends_with("a map cannot contain itself"));
  EXPECT_EQ(render_text(
                "{{ $a := sprig_dict \"x\" (sprig_dict) }}{{ $b := sprig_merge $a.x (sprig_dict \"y\" $a) }}{{ $a }}"),
            "map[x:map[y:map[x:map[]]]]");
  // A deeply nested value without a cycle only fails when it is printed.
  EXPECT_EQ(render_text("{{ $x := sprig_list }}{{ range loop 50000 }}{{ $x = sprig_list $x }}{{ end }}{{ len $x }}"),
            "1");
}

TEST(Template, JsonKeepsItsNumbers) {
  Request request{.text = "{{ .a }} {{ .b }} {{ printf \"%T\" .c }} {{ .d }}"};
  request.data = from_json(
      boost::json::value{{"a", 1000000}, {"b", 1.5}, {"c", 18446744073709551615ULL}, {"d", {1, nullptr, "x"}}});
  EXPECT_EQ(render_with(request), "1000000 1.5 uint64 [1 <nil> x]");
}

RC_GTEST_PROP(TemplateProperty, AnySourceEndsInWordsOrAnError, ()) {
  const auto parts = *rc::gen::container<std::vector<std::string>>(rc::gen::element<std::string>(
      "{{", "}}", "{{", "}}", "-", " ", " ", "range ", "end", "if ", "else", ".", ".A", "$", "$x", ":=", "=", "(", ")",
      "|", "\"a\"", "printf ", "index ", "%", "9", "with ", "len ", ",", "`", "\"%999d\"", "define ", "template ",
      "block ", "break", "continue", "nil", "'x'", "/*", "*/", "sprig_dict ", "sprig_set ", "loop ", "toYAML ", "\xff",
      "1e400", "parseJSON ", "`{\"A\":[1]}`"));
  std::string source;
  for (const auto& part : parts) source += part;
  const auto once = render({.text = source, .limits = {.output = 10000, .steps = 10000}});
  const auto again = render({.text = source, .limits = {.output = 10000, .steps = 10000}});
  RC_ASSERT(once.has_value() == again.has_value());
  if (once) {
    RC_ASSERT(text_of(*once) == text_of(*again));
  } else {
    RC_ASSERT(once.error().message == again.error().message);
    RC_ASSERT(once.error().message.starts_with("template: "));
  }
}

TEST(Render, YamlIsNotCutShortByAnotherEncoding) {
  // The base64 input decodes to "a: 1\n# \xe9\nb: 2\n".
  EXPECT_TRUE(
      render_with({.text = R"({{ base64Decode "YTogMQojIOkKYjogMgo=" | parseYAML }})"}).ends_with("invalid UTF-8"));
}

}  // namespace
}  // namespace tests::templates
