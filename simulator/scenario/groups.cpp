#include "simulator/scenario/groups.hpp"

namespace simulator {
namespace {

namespace json = boost::json;

class Groups final : public Shape {
 public:
  void read(const yaml::Value& value, void* into, Reading& reading) const override {
    auto& groups = *static_cast<std::vector<NodeGroup>*>(into);
    groups.clear();
    if (value.scalar() == nullptr) return ListOf<NodeGroup>().read(value, into, reading);
    NodeGroup all;
    all.place = value.place;
    shape_of<Count>().read(value, &all.count, reading);
    groups.push_back(std::move(all));
  }
  std::string wanted() const override { return std::string(count_wanted) + ", or a list of groups of nodes"; }
  std::string kind() const override { return "count, or list: the group of nodes"; }
  std::vector<const Mapping*> mappings() const override { return shape_of<NodeGroup>().mappings(); }
  json::object schema(Definitions& definitions) const override {
    return {{"anyOf", json::array{shape_of<Count>().schema(definitions), ListOf<NodeGroup>().schema(definitions)}}};
  }
};

// Reads a string or a list of strings into a member of T.
template <class T, std::vector<std::string> T::* member>
class OneOrMore final : public Shape {
 public:
  OneOrMore(std::string kind, std::string wanted) : kind_(std::move(kind)), wanted_(std::move(wanted)) {}

  void read(const yaml::Value& value, void* into, Reading& reading) const override {
    auto& texts = static_cast<T*>(into)->*member;
    if (value.scalar() == nullptr) return shape_of<std::vector<std::string>>().read(value, &texts, reading);
    shape_of<std::string>().read(value, &texts.emplace_back(), reading);
  }
  std::string wanted() const override { return wanted_; }
  std::string kind() const override { return kind_; }
  json::object schema(Definitions& definitions) const override {
    return {{"anyOf", json::array{shape_of<std::string>().schema(definitions),
                                  shape_of<std::vector<std::string>>().schema(definitions)}}};
  }

 private:
  std::string kind_;
  std::string wanted_;
};

class DialsShape final : public Shape {
 public:
  void read(const yaml::Value& value, void* into, Reading& reading) const override {
    if (value.map() == nullptr) return reading.fail(value.place, value.describe(), wanted());
    for (const auto& [key, values] : *value.map()) {
      if (values.list() == nullptr || values.list()->empty())
        return reading.fail(values.place, values.describe(), "a list of values for each seed to choose from");
      static_cast<Dials*>(into)->push_back({key.place, key.name, *values.list()});
    }
  }
  std::string wanted() const override { return "a mapping of paths such as cluster.servers to lists of values"; }
  std::string kind() const override { return "by path: list: value"; }
  json::object schema(Definitions&) const override {
    return {{"type", "object"}, {"additionalProperties", json::object{{"type", "array"}, {"minItems", 1}}}};
  }
};

}  // namespace

const Shape& Described<std::vector<NodeGroup>>::shape() {
  static const Groups groups;
  return groups;
}
const Shape& Described<Includes>::shape() {
  static const OneOrMore<Includes, &Includes::files> includes(
      "file, or list: file", "a scenario path relative to this file, or a list of paths");
  return includes;
}
const Shape& Described<TextList>::shape() {
  static const OneOrMore<TextList, &TextList::all> texts("text, or list: text", "a string, or a list of strings");
  return texts;
}
const Shape& Described<Dials>::shape() {
  static const DialsShape dials;
  return dials;
}

const Shape& optional_amount_shape() {
  static const Optional<Count, &amount_shape> amount;
  return amount;
}
const Shape& fields_shape() {
  static const MapOf<std::string, &any_text_shape> fields;
  return fields;
}
const Shape& fields_by_path_shape() {
  static const MapOf<std::map<std::string, std::string>, &fields_shape> by_path;
  return by_path;
}

}  // namespace simulator
