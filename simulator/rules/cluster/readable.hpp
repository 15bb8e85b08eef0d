// READABLE: each server can decrypt every variable in its state with its own root keys.
#pragma once

#include <map>
#include <vector>

#include "simulator/rules/checker.hpp"

namespace simulator::checkers {

class Readable final : public Checker {
 public:
  explicit Readable(std::size_t servers) : servers_(servers) {}
  std::string_view invariant() const override { return "READABLE"; }
  std::optional<std::string> saw(const Sight& sight) override;

 private:
  struct Server {
    std::uint64_t index = 0;  // index of the last state checked
    std::uint64_t keys = 0;   // index of that state's root key table
    std::map<std::string, core::state::Ref<core::model::Variable>> opened;
  };
  std::vector<Server> servers_;
};

}  // namespace simulator::checkers
