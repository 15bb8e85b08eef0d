// Says what a rehearsal does with each field of a job, a node, a namespace and the servers' settings.
//
// The copy is made from this table, and a test checks that every described field has exactly one treatment. So a new
// field cannot be dropped in silence.
#pragma once

#include <string>
#include <vector>

#include <boost/json/value.hpp>

#include "core/describe/type.hpp"

namespace simulator::rehearse {

enum class Treatment {
  copied,
  replaced,  // the copy gets a substitute that behaves in the same way
  harmless,  // dropped, because it changes nothing that a rehearsal reports
  doubtful,  // dropped, and reported as a doubt if it is set
};

/// Returns each treatment that the table gives to the field. The fields within a dropped field need none.
std::vector<Treatment> treatments_of(const core::describe::Type& type, const core::describe::Field& field);
/// Returns the fields that the table names, as "Type.field".
std::vector<std::string> fields_in_table();

/// Resets the harmless and the doubtful fields, at any depth.
void drop_fields(const core::describe::Type& type, void* value);
/// Returns the features that the value's doubtful fields stand for, such as "a schedule".
std::vector<std::string> doubtful_features(const core::describe::Type& type, const void* value);
/// Returns the keys of an API response that have a value, and that this release does not know, as "Type.Key".
std::vector<std::string> unknown_fields(const core::describe::Type& type, const boost::json::value& json);

template <class T>
void drop_fields(T& value) {
  drop_fields(core::describe::type_of<T>(), &value);
}
template <class T>
std::vector<std::string> doubtful_features(const T& value) {
  return doubtful_features(core::describe::type_of<T>(), &value);
}

}  // namespace simulator::rehearse
