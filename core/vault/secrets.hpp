// The Vault secrets that one task's templates read. Identical queries share one request.
//
// A renewable lease, or a token from a login, is renewed after two thirds of its duration. The secret is read again if
// the renewal is rejected or adds little time. Other secrets are read again as in consul-template: shortly before the
// lease or certificate expires, or when a static role's password rotates. KV version 2 secrets, which have no lease,
// and lists are read every five minutes. Leases expire with their token, so leased secrets are read again when the
// task's token changes. Certificates and other results without a lease are kept.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "core/base/retry.hpp"
#include "core/base/rng.hpp"
#include "core/vault/request.hpp"

namespace core::vault {

struct Question {
  enum class Kind { read, list, write };
  Kind kind = Kind::read;
  std::string path;                         // "secret/db", "secret/data/db", "pki/issue/web"
  std::string query;                        // the URL query string, such as "version=2"
  std::map<std::string, std::string> data;  // the values to send if `kind` is `write`
  auto operator<=>(const Question&) const = default;
};

class Secrets {
 public:
  /// Vault's full response: {"lease_id": ..., "data": {...}}. An empty object means that a write returned no body.
  using Answer = std::shared_ptr<const boost::json::object>;

  /// `default_lease` applies to responses without a lease duration.
  void configure(const base::Retry& retry, Duration default_lease) {
    retry_ = retry;
    default_lease_ = default_lease;
  }
  /// Starts watching the query and returns its latest result, or null if there is none yet.
  Answer ask(const Question& question);
  /// Returns the raw response as a JSON string, which preserves the digits of numbers, or null if there is none yet.
  /// The pointer changes only when the result changes.
  std::shared_ptr<const boost::json::value> text_of(const Question& question) const { return all_.at(question).text; }
  const base::Failures& failures(const Question& question) const { return all_.at(question).failures; }
  /// Stops watching the query and lets its lease expire.
  void forget(const Question& question) { all_.erase(question); }
  /// Returns the requests that are due, with work tokens from `next`.
  std::vector<world::CallHttp> take_due(Now now, const Config& config, const Access& access,
                                        const std::function<world::WorkToken()>& next);
  struct Heard {
    bool is_new = false;  // the query's result has changed
    Question question;
    std::optional<Failure> failure;  // set only if the failure differs from the previous one
  };
  /// Returns nullopt if the response is not for one of these queries.
  std::optional<Heard> answered(Now now, const world::HttpAnswered& answer, Rng& rng);
  Instant deadline() const;

  /// Serializes, for restore(), the results that another read would not reproduce, such as dynamic credentials. Returns
  /// null if there are none. The value contains secrets.
  boost::json::value save() const;
  /// Call before the first ask(). Restored results are available immediately and keep their leases.
  void restore(Now now, const boost::json::value& saved);
  /// Drops restored results that no template has requested and lets their leases expire.
  void forget_restored() { restored_.clear(); }

 private:
  enum class Step { mount, read, renewal };  // the next or pending request
  struct One {
    Step step = Step::mount;
    std::string path;            // the API path, including "data" for KV version 2
    bool wraps_data = false;     // written values go in a "data" member (KV version 2)
    bool is_repeatable = false;  // another read returns the same result unless the secret has changed
    Answer answer;
    std::shared_ptr<const boost::json::value> text;
    std::string lease_id;
    std::string token;  // a token from a login, renewed instead of a lease
    Duration lease{};   // the initial lease duration
    std::optional<world::WorkToken> call;
    Now asked_at;
    Instant due{};
    WallTime given_at;    // when `answer` was issued
    Duration good_for{};  // time from `given_at` until a non-renewable result is read again; zero means never
    base::Failures failures;
  };

  std::size_t count_open() const;
  static world::CallHttp request(const Question& question, const One& one, const Config& config, const Access& access);
  static void found_mount(const Question& question, One& one, const boost::json::object& mount);
  static bool take_text(One& one, const world::HttpAnswered& http);
  bool take(One& one, const world::HttpAnswered& http, Rng& rng) const;
  static void renewed(One& one, const boost::json::object& answer);
  void failed(Now now, One& one, Heard& heard, Failure failure, Rng& rng) const;

  std::map<Question, One> all_;
  std::map<Question, One> restored_;
  Access access_;
  base::Retry retry_{.backoff = 1s, .max_backoff = 1min};
  Duration default_lease_ = 5min;
};

}  // namespace core::vault
