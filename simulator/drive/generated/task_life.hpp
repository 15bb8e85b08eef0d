// The feature `task_life`: settings that only clients act on, and what operators ask of running tasks.
#pragma once

#include <string>

#include <boost/json/object.hpp>

#include "simulator/drive/generated/job_blocks.hpp"
#include "simulator/drive/generated/scene.hpp"

namespace simulator::generated {

/// Adds some of these to a main task: a kill signal, a shutdown delay, log sizes, templates with an owner, a payload.
void draw_task_settings(const Drawing& drawing, boost::json::object& task);
/// Gives the group's service tags and metadata. job_files.cpp completes the service, or removes it if there is no port.
void draw_service_tags(Dice& dice, boost::json::object& group);

/// Returns the body of a request to dispatch the job. It has a payload if the job lets RENDERED know that payload.
std::string dispatch_body(const core::model::Job& job);
/// Restarts or signals the tasks of an allocation, or changes the tags of a service.
Drawn disturb_tasks(Scene& scene, const core::model::Allocation& alloc);

}  // namespace simulator::generated
