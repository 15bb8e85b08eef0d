// Build tool: `make_contract DESCRIPTORS LEVELS OUT.cpp` writes protoc's descriptor set as the table of contract.hpp.
// `make_contract DESCRIPTORS LEVELS` prints what a release adds to LEVELS (proto/levels.txt).
#include <algorithm>
#include <fstream>
#include <iostream>
#include <map>
#include <sstream>
#include <string>
#include <vector>

#include <google/protobuf/descriptor.pb.h>

namespace {

using google::protobuf::DescriptorProto;
using google::protobuf::EnumDescriptorProto;
using google::protobuf::FieldDescriptorProto;
using google::protobuf::FileDescriptorSet;

struct Message {
  std::string name;
  const DescriptorProto* descriptor;
};

void collect(std::vector<Message>& out, const std::string& scope, const DescriptorProto& message) {
  const std::string name = scope.empty() ? message.name() : scope + "." + message.name();
  out.push_back({name, &message});
  for (const auto& nested : message.nested_type()) collect(out, name, nested);
}

// What the releases knew: the highest number of each message and enum, one map a level. Numbers only grow, so what is
// above is newer.
class Levels {
 public:
  bool read(std::istream& in) {
    for (std::string line; std::getline(in, line);) {
      std::istringstream words(line.substr(0, line.find('#')));
      std::string name;
      std::int64_t number = 0;
      if (!(words >> name)) continue;
      if (!(words >> number)) return false;
      if (name != "level") {
        if (known_.empty()) return false;
        known_.back()[name] = number;
      } else if (number == static_cast<std::int64_t>(known_.size()) + 1) {
        known_.push_back(known_.empty() ? Known{} : known_.back());
      } else {
        return false;
      }
    }
    return !known_.empty();
  }
  std::size_t count() const { return known_.size(); }
  std::size_t of(const std::string& name, std::int64_t number) const {
    for (std::size_t level = 0; level < known_.size(); ++level)
      if (const auto found = known_[level].find(name); found != known_[level].end() && number <= found->second)
        return level + 1;
    return known_.size() + 1;
  }

 private:
  using Known = std::map<std::string, std::int64_t>;
  std::vector<Known> known_;
};

struct Contract {
  std::vector<Message> messages;
  std::map<std::string, const EnumDescriptorProto*> enums;
  std::map<std::string, std::size_t> index_of;  // of messages
  Levels levels;

  std::size_t level_of(const Message& message, const FieldDescriptorProto& field) const {
    // A map's entry is as old as the map.
    return message.descriptor->options().map_entry() ? 1 : levels.of(message.name, field.number());
  }
  std::size_t newest() const {
    std::size_t out = levels.count();
    for (const Message& message : messages)
      for (const auto& field : message.descriptor->field()) out = std::max(out, level_of(message, field));
    for (const auto& [name, words] : enums)
      for (const auto& word : words->value()) out = std::max(out, levels.of(name, word.number()));
    return out;
  }
};

void write_newer_words(std::ostream& out, const std::string& name, const Contract& contract) {
  out << "newer_words<";
  const char* comma = "";
  for (const auto& word : contract.enums.at(name)->value())
    if (const std::size_t level = contract.levels.of(name, word.number()); level > 1) {
      out << comma << "ContractWord{" << word.number() << ", " << level << "}";
      comma = ", ";
    }
  out << ">";
}

void write_field(std::ostream& out, const Message& of, const FieldDescriptorProto& field, const Contract& contract) {
  const DescriptorProto& message = *of.descriptor;
  std::string oneof;
  if (field.has_oneof_index() && !field.proto3_optional()) oneof = message.oneof_decl(field.oneof_index()).name();
  std::string held = "nullptr";
  // Type names are absolute in descriptors: ".nomad.model.Job".
  if (field.type() == FieldDescriptorProto::TYPE_MESSAGE)
    held = "&messages[" + std::to_string(contract.index_of.at(field.type_name().substr(1))) + "]";
  out << "    {\"" << field.name() << "\", " << field.number() << ", static_cast<ProtoType>(" << field.type() << "), "
      << (field.label() == FieldDescriptorProto::LABEL_REPEATED) << ", " << field.proto3_optional() << ", \"" << oneof
      << "\", " << held << ", " << contract.level_of(of, field) << ", ";
  if (field.type() == FieldDescriptorProto::TYPE_ENUM)
    write_newer_words(out, field.type_name().substr(1), contract);
  else
    out << "{}";
  out << "},\n";
}

void write(std::ostream& out, const Contract& contract) {
  const std::vector<Message>& messages = contract.messages;
  out << "// Written by make_contract: change the .proto files instead.\n"
         "#include \"core/wire/protobuf/contract.hpp\"\n\n#include <array>\n\n"
         "namespace core::wire::protobuf {\nnamespace {\n\n"
         "template <ContractWord... words>\n"
         "constexpr std::array<ContractWord, sizeof...(words)> newer_words{words...};\n\n"
      << "extern const ContractMessage messages[" << messages.size() << "];\n\n";
  for (std::size_t i = 0; i < messages.size(); ++i) {
    const DescriptorProto& message = *messages[i].descriptor;
    out << "constexpr std::array<ContractField, " << message.field_size() << "> fields_" << i << "{{\n";
    for (const auto& field : message.field()) write_field(out, messages[i], field, contract);
    out << "}};\n";
  }
  out << "\nconstexpr ContractMessage messages[" << messages.size() << "] = {\n";
  for (std::size_t i = 0; i < messages.size(); ++i)
    out << "    {\"" << messages[i].name << "\", " << messages[i].descriptor->options().map_entry() << ", fields_" << i
        << "},\n";
  out << "};\n\n}  // namespace\n\nstd::span<const ContractMessage> contract() { return messages; }\n"
      << "std::uint8_t newest_level() { return " << contract.newest() << "; }\n\n"
      << "}  // namespace core::wire::protobuf\n";
}

// The lines of the next level: what the last one did not know.
void write_release(std::ostream& out, const Contract& contract) {
  if (contract.newest() == contract.levels.count()) return;
  out << "\nlevel " << contract.newest() << "\n";
  const auto add = [&](const std::string& name, std::int64_t highest) {
    if (contract.levels.of(name, highest) == contract.newest()) out << name << " " << highest << "\n";
  };
  for (const Message& message : contract.messages) {
    std::int64_t highest = 0;
    for (const auto& field : message.descriptor->field()) highest = std::max<std::int64_t>(highest, field.number());
    if (!message.descriptor->options().map_entry()) add(message.name, highest);
  }
  for (const auto& [name, words] : contract.enums) {
    std::int64_t highest = 0;
    for (const auto& word : words->value()) highest = std::max<std::int64_t>(highest, word.number());
    add(name, highest);
  }
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3 && argc != 4) {
    std::cerr << "usage: make_contract DESCRIPTORS LEVELS [OUT.cpp]\n";
    return 2;
  }
  FileDescriptorSet set;
  std::ifstream in(argv[1], std::ios::binary);
  if (!set.ParseFromIstream(&in)) {
    std::cerr << "make_contract: cannot read " << argv[1] << "\n";
    return 1;
  }
  Contract contract;
  std::ifstream levels(argv[2]);
  if (!contract.levels.read(levels)) {
    std::cerr << "make_contract: " << argv[2] << ": expected `level 1`, followed by lines with a name and a number\n";
    return 1;
  }
  for (const auto& file : set.file()) {
    for (const auto& message : file.message_type()) collect(contract.messages, file.package(), message);
    for (const auto& words : file.enum_type()) contract.enums[file.package() + "." + words.name()] = &words;
  }
  for (std::size_t i = 0; i < contract.messages.size(); ++i) contract.index_of[contract.messages[i].name] = i;
  if (argc == 3) {
    write_release(std::cout, contract);
    return 0;
  }
  std::ofstream out(argv[3]);
  write(out, contract);
  return out.flush() ? 0 : 1;
}
