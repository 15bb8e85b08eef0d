#include "core/client/task/steps/template_memory.hpp"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>

#include "core/base/base64.hpp"
#include "core/crypto/seal.hpp"

namespace core::client {

// The file's contents are not validated, because authenticated encryption guarantees that save() wrote them.
void TemplateMemory::load(StepTurn& turn, TemplateInputs& inputs, Then then) {
  file_.load(turn, [this, &inputs, then = std::move(then)](StepTurn& next, const boost::json::object& saved) {
    inputs.restore(next.now, saved);
    if (const boost::json::value* const seed = saved.if_contains("seed")) {
      seed_ = base::from_base64(seed->as_string());
      for (const boost::json::value& text : saved.at("texts").as_array())
        texts_[text.at(0).to_number<std::size_t>()] = {WallTime{text.at(1).as_int64()},
                                                       std::string(text.at(2).as_string())};
    }
    if (const boost::json::value* const outputs = saved.if_contains("outputs"))
      for (const boost::json::value& output : outputs->as_array())
        outputs_[output.at(0).to_number<std::size_t>()] = {output.at(1).as_int64(),
                                                           std::string(output.at(2).as_string())};
    then(next);
  });
}

void TemplateMemory::save(StepTurn& turn, const TemplateInputs& inputs,
                          const std::vector<TemplateRendering::Result>& results, const Then& then) {
  for (const TemplateRendering::Result& result : results) {
    if (const auto last = last_text(result.index); result.timed && (!last || last->digest != result.digest))
      texts_[result.index] = *result.timed;
    if (!result.text || turn.place.task.templates[result.index].once) continue;
    if (Output& output = outputs_[result.index]; output.digest != result.digest)
      output = {std::max(output.version + 1, turn.now.wall.unix_ns), result.digest};
  }
  boost::json::object saved = inputs.save();
  if (!texts_.empty()) {
    saved["seed"] = base::to_base64(seed(turn));
    boost::json::array& texts = saved["texts"].emplace_array();
    for (const auto& [index, text] : texts_)
      texts.emplace_back(boost::json::array{index, text.time.unix_ns, text.digest});
  }
  if (!outputs_.empty()) {
    boost::json::array& outputs = saved["outputs"].emplace_array();
    for (const auto& [index, output] : outputs_)
      outputs.emplace_back(boost::json::array{index, output.version, output.digest});
  }
  file_.save(turn, saved, then);
}

std::string TemplateMemory::seed(const StepTurn& turn) const {
  return seed_ ? *seed_ : crypto::hmac_sha256(turn.config.templates.secret.data, task_label(turn.key()));
}

std::optional<TimedText> TemplateMemory::last_text(std::size_t index) const {
  const auto found = texts_.find(index);
  return found == texts_.end() ? std::nullopt : std::optional(found->second);
}

std::string TemplateMemory::version(std::size_t index) const {
  const auto found = outputs_.find(index);
  return found == outputs_.end() ? "" : std::to_string(found->second.version);
}

std::optional<std::string> TemplateMemory::digest_of(std::size_t index, const std::string& written) const {
  if (written.empty() || written != version(index)) return std::nullopt;
  return outputs_.at(index).digest;
}

}  // namespace core::client
