// The drivers of this node, by name, and what they have told.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "core/client/client.hpp"
#include "core/drivers/driver.hpp"

namespace core::client {

class DriverSet {
 public:
  explicit DriverSet(const Config& config);

  std::vector<world::Probe> probes() const;
  /// Drivers that judge by what programs say wait for a fingerprint that has it.
  enum class Judging { by_the_host, by_probes };
  void begin(Now now, const world::HostFingerprinted& host, Judging judging, world::Effects& effects);
  void handle(Now now, const world::EngineAnswered& event, world::Effects& effects);
  /// Of a program that no allocation has asked for: one that a driver wanted.
  void handle(Now now, const world::ProgramRan& event, world::Effects& effects);
  void wake(Now now, world::Effects& effects);
  Instant deadline() const;

  /// It has told what it can do here. One that there is not has nothing to tell.
  bool has_judged(const std::string& name) const { return judged_.contains(name) || !drivers_.contains(name); }
  /// True when it is the first time.
  bool judged(const std::string& name) { return judged_.insert(name).second; }

  /// Null when there is no such driver.
  drivers::Driver* find(const std::string& name) const;
  /// What a driver is called with; what it tells waits for take_news().
  drivers::Out out(world::Effects& effects) { return {effects, news_}; }
  std::vector<drivers::News> take_news() { return std::exchange(news_, {}); }

 private:
  std::map<std::string, std::unique_ptr<drivers::Driver>> drivers_;
  std::set<std::string> judged_;
  std::vector<drivers::News> news_;
};

}  // namespace core::client
