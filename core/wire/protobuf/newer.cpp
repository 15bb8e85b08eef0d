// Finds the parts of a value that older readers do not support. This runs only after the encoder has detected that such
// a part exists.
#include <string>
#include <utility>
#include <vector>

#include "core/describe/compare.hpp"
#include "core/describe/scalar.hpp"
#include "core/wire/protobuf/plan.hpp"
#include "core/wire/protobuf/protobuf.hpp"

namespace core::wire::protobuf {
namespace {

// Walks a value alongside a default-constructed one, whose lists and optionals are expanded to match.
class Finder {
 public:
  explicit Finder(std::uint8_t level) : level_(level) {}

  void message(const MessagePlan& plan, const void* at, void* born) {
    within_.push_back(plan.name);
    for (const FieldPlan& f : plan.fields) {
      const Step step(*this, std::string(f.shape == Shape::variant ? "" : f.name));
      field(f, static_cast<const char*>(at) + f.offset, static_cast<char*>(born) + f.offset);
    }
    within_.pop_back();
  }

  std::vector<Newer> take() { return std::move(found_); }

 private:
  // Appends a name to the path for the lifetime of this object.
  class Step {
   public:
    Step(Finder& finder, const std::string& name) : path_(finder.path_), before_(path_.size()) {
      if (!name.empty() && !path_.empty() && name.front() != '[') path_ += '.';
      path_ += name;
    }
    ~Step() { path_.resize(before_); }
    Step(const Step&) = delete;
    Step& operator=(const Step&) = delete;

   private:
    std::string& path_;
    std::size_t before_;
  };

  void add(std::uint8_t level, bool can_be_left_out) { found_.push_back({path_, level, can_be_left_out, within_}); }

  void field(const FieldPlan& f, const void* at, void* born) {
    if (f.level > level_ && f.shape != Shape::variant) {
      if (is_written(f, at) && describe::compare(*f.type, at, born) != 0) add(f.level, true);
      return;
    }
    switch (f.shape) {
      case Shape::plain:
        return item(f, at, born);
      case Shape::optional:
      case Shape::shared:
        if (const void* held = f.type->get(at)) item(f, held, f.type->emplace(born));
        return;
      case Shape::list:
        return list(f, at, born);
      case Shape::map:
        return map(f, at, born);
      case Shape::variant: {
        const std::size_t index = f.type->index(at);
        const FieldPlan& held = f.message->fields[index];
        const Step step(*this, std::string(held.name));
        if (held.level > level_) return add(held.level, false);
        return item(held, f.type->alternative(at), f.type->emplace_alternative(born, index));
      }
    }
  }

  // Whether the encoder writes this field. Empty fields are not written, so they do not affect older readers.
  static bool is_written(const FieldPlan& f, const void* at) {
    if (f.shape == Shape::list) return f.type->list_size(at) != 0;
    if (f.shape == Shape::map) return f.type->map_size(at) != 0;
    return f.shape == Shape::plain ? !describe::is_zero(*f.type, at) : f.type->get(at) != nullptr;
  }

  void item(const FieldPlan& f, const void* at, void* born) {
    if (f.code == Code::message) return message(*f.message, at, born);
    if (!f.has_newer_words) return;
    if (const std::uint8_t level = level_of_word(f, describe::read_integer(*f.item, at)); level > level_)
      add(level, false);
  }

  void list(const FieldPlan& f, const void* at, void* born) {
    if (f.code != Code::message && !f.has_newer_words) return;
    for (std::size_t i = 0; i < f.type->list_size(at); ++i) {
      const Step step(*this, "[" + std::to_string(i) + "]");
      item(f, f.type->list_at(at, i), f.type->list_append(born));
    }
  }

  void map(const FieldPlan& f, const void* at, void* born) {
    struct Context {
      Finder* finder;
      const FieldPlan* field;
      void* born;
    } context{this, &f, born};
    f.type->map_each(at, &context, [](void* raw, const void* key, const void* value) {
      auto& [finder, map, fresh] = *static_cast<Context*>(raw);
      const FieldPlan& held = map->message->fields[1];
      const bool text = map->type->key().kind == describe::Kind::text;
      const Step step(*finder, "[" + (text ? *static_cast<const std::string*>(key) : std::string("...")) + "]");
      finder->item(held, value, map->type->map_at(fresh, key));
    });
  }

  std::uint8_t level_;
  std::string path_;
  std::vector<std::string_view> within_;
  std::vector<Newer> found_;
};

}  // namespace

std::vector<Newer> Codec::newer_than(std::uint8_t level, const void* at, void* born) const {
  Finder finder(level);
  finder.message(*plans_->root, at, born);
  return finder.take();
}

}  // namespace core::wire::protobuf
