// Tells a caller what a response leaves out for lack of rights, so that an empty one is not taken for good news.
#pragma once

#include <span>

#include <boost/json/array.hpp>

#include "core/api/call.hpp"

namespace core::api {

/// Returns the `Hidden` of a response about these topics: for each that the caller cannot read in full, its `Type`, the
/// right that it `Needs`, and whether `All` of it is hidden. It does not say whether there is anything to hide.
boost::json::array hidden_from(const Call& call, std::span<const model::HistoryTopic> topics);

/// Refuses a caller from whom all of these topics are hidden.
std::optional<Answer> refusal_of_topics(const Call& call, std::span<const model::HistoryTopic> topics);

}  // namespace core::api
