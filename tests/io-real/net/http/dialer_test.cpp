// Tests dialling by name, with a fake resolver and listeners on loopback.
#include "io-real/net/http/dialer.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <optional>

#include "io-real/net/http/name_lookups.hpp"

namespace io_real::net::http {
namespace {

using boost::asio::ip::tcp;

std::vector<core::Address> addresses_of(std::initializer_list<const char*> ips) {
  std::vector<core::Address> out;
  for (const char* const ip : ips) out.push_back(*core::Address::parse(ip, 0));
  return out;
}

class Dialling : public testing::Test {
 protected:
  void resolve_by(NameLookups::LookUp look_up) { boost::asio::make_service<NameLookups>(loop, std::move(look_up)); }
  std::shared_ptr<Dialer> dial(const std::string& name) {
    auto dialer = std::make_shared<Dialer>(loop, [this, name](const std::string& error) {
      outcome = name + ": " + error;
      loop.stop();
    });
    dialer->dial(name, listener.local_endpoint().port(), std::chrono::seconds(2));
    return dialer;
  }
  boost::asio::io_context loop;
  tcp::acceptor listener{loop, {boost::asio::ip::address_v4::loopback(), 0}};
  std::string outcome = "none";
};

TEST_F(Dialling, ASlowNameHoldsUpNoOther) {
  std::promise<void> release;
  const auto lookups = std::make_shared<std::atomic<int>>(0);
  resolve_by([released = release.get_future().share(), lookups](const std::string& name) -> Addresses {
    ++*lookups;
    if (name.starts_with("slow")) released.wait();
    return addresses_of({"127.0.0.1"});
  });
  std::vector<std::shared_ptr<Dialer>> dialers;
  for (int i = 0; i < 300; ++i) dialers.push_back(dial("slow" + std::to_string(i % 10)));
  dialers.push_back(dial("quick"));
  loop.run_for(std::chrono::seconds(10));
  EXPECT_EQ(outcome, "quick: ");
  EXPECT_LE(*lookups, 11) << "who asks for the same name shares the look-up";
  release.set_value();
}

TEST_F(Dialling, AnAddressThatDropsPacketsGetsOnlyItsShareOfTheTime) {
  // A listener with a full backlog drops new connections.
  const tcp::endpoint dead(boost::asio::ip::make_address("127.0.0.2"), listener.local_endpoint().port());
  tcp::acceptor full(loop, tcp::v4());
  full.bind(dead);
  full.listen(0);
  tcp::socket filler(loop);
  filler.connect(dead);
  resolve_by([](const std::string&) -> Addresses { return addresses_of({"127.0.0.2", "127.0.0.1"}); });
  const auto dialer = dial("two");
  loop.run_for(std::chrono::seconds(10));
  EXPECT_EQ(outcome, "two: ");
}

}  // namespace
}  // namespace io_real::net::http
