// What the templates of one task read from Vault. Each question is asked once, however often a template has it.
//
// A secret with a lease that can be renewed is renewed at two thirds of it, and read again when that is refused or
// gives little more; so is the token that a login gives. Others are read again as consul-template does: near the end of
// their lease, of a certificate, at the rotation of a static role's password; those of the engine "kv" version 2, which
// have no lease, and lists every five minutes. Leases end with the token that they were given to, so they are
// read again when the task has another one. A certificate or another answer without a lease stays.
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
  std::string query;                        // "version=2"
  std::map<std::string, std::string> data;  // that is written
  auto operator<=>(const Question&) const = default;
};

class Secrets {
 public:
  /// Vault's whole answer: {"lease_id": ..., "data": {...}}. An empty object: it was written, and there is no answer.
  using Answer = std::shared_ptr<const boost::json::object>;

  /// `default_lease` is for answers that do not say how long they are valid.
  void configure(const base::Retry& retry, Duration default_lease) {
    retry_ = retry;
    default_lease_ = default_lease;
  }
  /// What is known of it; null: nothing yet. It is followed from now on.
  Answer ask(const Question& question);
  /// The answer as Vault wrote it, in a JSON string, so that numbers keep their digits. It is another object only when
  /// it says something new. Null: nothing yet.
  std::shared_ptr<const boost::json::value> text_of(const Question& question) const { return all_.at(question).text; }
  const base::Failures& failures(const Question& question) const { return all_.at(question).failures; }
  /// It is no longer followed, and its lease is left to end.
  void forget(const Question& question) { all_.erase(question); }
  /// The requests that are due now, numbered by `next`.
  std::vector<world::CallHttp> take_due(Now now, const Config& config, const Access& access,
                                        const std::function<world::WorkToken()>& next);
  struct Heard {
    bool is_new = false;  // the question has another answer now
    Question question;
    std::optional<Failure> failure;  // told once, until there is another
  };
  /// Nothing: it was no answer to one of these.
  std::optional<Heard> answered(Now now, const world::HttpAnswered& answer, Rng& rng);
  Instant deadline() const;

  /// The answers that Vault would not give a second time, for restore(). Null: there are none. It holds secrets.
  boost::json::value save() const;
  /// Before the first ask(). Those questions have their answers at once, and their leases go on.
  void restore(Now now, const boost::json::value& saved);
  /// What was restored and has not been asked for is left to end.
  void forget_restored() { restored_.clear(); }

 private:
  enum class Step { mount, read, renewal };  // what is asked next, or is under way
  struct One {
    Step step = Step::mount;
    std::string path;            // as Vault has it: with the "data" of a kv engine of version 2
    bool wraps_data = false;     // so that what is written goes into a member "data"
    bool is_repeatable = false;  // asking again gives the same answer, unless somebody has changed it
    Answer answer;
    std::shared_ptr<const boost::json::value> text;
    std::string lease_id;
    std::string token;  // that a login has given: it is renewed in place of a lease
    Duration lease{};   // as first given
    std::optional<world::WorkToken> call;
    Now asked_at;
    Instant due{};
    WallTime given_at;    // of `answer`
    Duration good_for{};  // from then on, if it cannot be renewed; zero: for ever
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
