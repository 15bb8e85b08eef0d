// What the templates of one task read from Vault. Each question is asked once, however often a template has it.
//
// A secret with a lease that can be renewed is renewed at two thirds of it, and read again when that is refused or
// gives little more; so is the token that a login gives. Others are read again as consul-template does: near the end of
// their lease, of a certificate, at the rotation of a static role's password; those of the engine "kv" version 2, which
// have no lease, and lists every five minutes. When the task's token is another one, all is read again: leases end with
// the token that they were given to.
#pragma once

#include <compare>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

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

  /// What is known of it; null: nothing yet. It is followed from now on.
  Answer ask(const Question& question);
  /// The answer as Vault wrote it, in a JSON string, so that numbers keep their digits. It is another object only when
  /// it says something new. Null: nothing yet.
  std::shared_ptr<const boost::json::value> text_of(const Question& question) const { return all_.at(question).text; }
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

 private:
  enum class Step { mount, read, renewal };  // what is asked next, or is under way
  struct One {
    Step step = Step::mount;
    std::string path;         // as Vault has it: with the "data" of a kv engine of version 2
    bool wraps_data = false;  // so that what is written goes into a member "data"
    Answer answer;
    std::shared_ptr<const boost::json::value> text;
    std::string lease_id;
    std::string token;  // that a login has given: it is renewed in place of a lease
    Duration lease{};   // as first given
    std::optional<world::WorkToken> call;
    Now asked_at;
    Instant due{};
    std::uint32_t failures = 0;
    std::string failure;
  };

  std::size_t count_open() const;
  static world::CallHttp request(const Question& question, const One& one, const Config& config, const Access& access);
  static void found_mount(const Question& question, One& one, const boost::json::object& mount);
  static bool take(One& one, const world::HttpAnswered& http, Rng& rng);
  static void renewed(One& one, const boost::json::object& answer);
  static void failed(Now now, One& one, Heard& heard, Failure failure, Rng& rng);

  std::map<Question, One> all_;
  Access access_;
};

}  // namespace core::vault
