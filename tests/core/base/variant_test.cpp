// Compares base::Variant with std::variant, and tests FunctionRef.
#include "core/base/variant.hpp"

#include <memory>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include <gtest/gtest.h>
#include <rapidcheck/gtest.h>

#include "core/base/function_ref.hpp"

namespace core::base {
namespace {

struct Nothing {};
struct Text {
  std::string text;
};
struct alignas(32) Counted {
  std::shared_ptr<int> owner;
};
struct SampleKinds : Alternatives<Nothing, Text, Counted> {};
using Sample = Variant<SampleKinds, Copies::yes>;
using StandardSample = std::variant<Nothing, Text, Counted>;

struct OwnerKinds : Alternatives<Nothing, std::unique_ptr<int>> {};
using Owner = Variant<OwnerKinds>;

static_assert(alignof(Sample) == alignof(Counted));
static_assert(std::is_nothrow_move_constructible_v<Sample> && std::is_copy_assignable_v<Sample>);
static_assert(std::is_move_assignable_v<Owner> && !std::is_copy_constructible_v<Owner>);
static_assert(std::is_convertible_v<const Text&, Sample> && !std::is_convertible_v<std::string, Sample>);

struct Show {
  std::string operator()(const Nothing&) const { return "nothing"; }
  std::string operator()(const Text& held) const { return "text " + held.text; }
  std::string operator()(const Counted& held) const { return held.owner ? "counted" : "moved"; }
};

template <class V>
void change(std::vector<V>& all, int step, std::size_t to, std::size_t from, const std::shared_ptr<int>& owner) {
  if (step == 0) all[to] = Nothing{};
  if (step == 1) all[to] = Text{std::string(from * 20, 'x')};
  if (step == 2) all[to].template emplace<Counted>(owner);
  if (step == 3) all[to] = all[from];
  if (step == 4) std::swap(all[to], all[from]);
  if (step == 5) all.push_back(all[from]);
}

RC_GTEST_PROP(VariantProperty, AgreesWithStdVariant, ()) {
  const auto our_owner = std::make_shared<int>();
  const auto their_owner = std::make_shared<int>();
  std::vector<Sample> ours(2);
  std::vector<StandardSample> theirs(2);
  for (const int step : *rc::gen::container<std::vector<int>>(rc::gen::resize(100, rc::gen::inRange(0, 6)))) {
    const auto to = *rc::gen::inRange<std::size_t>(0, ours.size());
    const auto from = *rc::gen::inRange<std::size_t>(0, ours.size());
    change(ours, step, to, from, our_owner);
    change(theirs, step, to, from, their_owner);
    RC_ASSERT(our_owner.use_count() == their_owner.use_count());
    for (std::size_t i = 0; i < ours.size(); ++i) {
      RC_ASSERT(ours[i].index() == theirs[i].index());
      RC_ASSERT(core::base::visit(Show{}, ours[i]) == core::base::visit(Show{}, theirs[i]));
      RC_ASSERT(core::base::holds_alternative<Text>(ours[i]) == core::base::holds_alternative<Text>(theirs[i]));
      RC_ASSERT((core::base::get_if<Counted>(&ours[i]) == nullptr) ==
                (core::base::get_if<Counted>(&theirs[i]) == nullptr));
    }
  }
  ours.clear();
  RC_ASSERT(our_owner.use_count() == 1);
}

TEST(Variant, GivesTheVisitorTheValueCategoryOfTheVariant) {
  const auto category = []<class T>(T&&) {
    return std::string(std::is_const_v<std::remove_reference_t<T>> ? "const " : "") +
           (std::is_lvalue_reference_v<T> ? "lvalue" : "rvalue");
  };
  Sample sample = Text{"a"};
  EXPECT_EQ(core::base::visit(category, sample), "lvalue");
  EXPECT_EQ(core::base::visit(category, std::as_const(sample)), "const lvalue");
  EXPECT_EQ(core::base::visit(category, Sample()), "rvalue");
}

TEST(Variant, IsReadByIndex) {
  static_assert(std::variant_size_v<Sample> == 3);
  Sample sample = Text{"a"};
  core::base::get<1>(sample).text += "b";
  EXPECT_EQ(core::base::get<1>(std::as_const(sample)).text, "ab");
  EXPECT_EQ(core::base::get_if<1>(&sample), core::base::get_if<Text>(&sample));
  EXPECT_EQ(core::base::get_if<2>(&std::as_const(sample)), nullptr);
}

TEST(Variant, MovesWhatCannotBeCopied) {
  Owner first = std::make_unique<int>(7);
  Owner second;
  second = std::move(first);
  const std::unique_ptr<int> taken = core::base::get<std::unique_ptr<int>>(std::move(second));
  EXPECT_EQ(*taken, 7);
}

TEST(Variant, TakesAPartOfItsOwnContent) {
  Sample sample = Text{std::string(100, 'x')};
  sample = core::base::get<Text>(sample);
  EXPECT_EQ(core::base::get<Text>(sample).text, std::string(100, 'x'));
}

TEST(Variant, FailsACheckWhenAskedForAnotherAlternative) {
  const Sample sample;
  EXPECT_THROW(core::base::get<Text>(sample), CheckFailed);
  EXPECT_EQ(core::base::get_if<Text>(static_cast<const Sample*>(nullptr)), nullptr);
}

TEST(FunctionRef, CallsTheCallableItselfAndNoCopy) {
  auto add = [sum = 0](std::unique_ptr<int> number) mutable { return sum += *number; };
  const FunctionRef<int(std::unique_ptr<int>)> reference = add;
  EXPECT_EQ(reference(std::make_unique<int>(2)), 2);
  EXPECT_EQ(add(std::make_unique<int>(3)), 5);
}

}  // namespace
}  // namespace core::base
