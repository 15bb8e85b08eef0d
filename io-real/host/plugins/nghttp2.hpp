// Loads nghttp2 on demand, so that an agent without plugins needs no memory for it.
#pragma once

#include <nghttp2/nghttp2.h>

#include <expected>
#include <string>

namespace io_real::host {

/// Pointers to the functions that we use, under shortened names.
struct Nghttp2 {
  decltype(&::nghttp2_session_callbacks_new) callbacks_new;
  decltype(&::nghttp2_session_callbacks_del) callbacks_del;
  decltype(&::nghttp2_session_callbacks_set_on_header_callback) on_header;
  decltype(&::nghttp2_session_callbacks_set_on_data_chunk_recv_callback) on_data;
  decltype(&::nghttp2_session_callbacks_set_on_frame_recv_callback) on_frame;
  decltype(&::nghttp2_session_callbacks_set_on_begin_headers_callback) on_begin_headers;
  decltype(&::nghttp2_session_callbacks_set_on_frame_send_callback) on_frame_sent;
  decltype(&::nghttp2_session_callbacks_set_on_stream_close_callback) on_close;
  decltype(&::nghttp2_option_new) option_new;
  decltype(&::nghttp2_option_del) option_del;
  decltype(&::nghttp2_option_set_no_auto_window_update) set_manual_windows;
  decltype(&::nghttp2_session_client_new2) client_new;
  decltype(&::nghttp2_session_consume_connection) consume_connection;
  decltype(&::nghttp2_session_consume_stream) consume_stream;
  decltype(&::nghttp2_session_del) session_del;
  decltype(&::nghttp2_session_mem_recv) receive;
  decltype(&::nghttp2_session_mem_send) send;
  decltype(&::nghttp2_session_resume_data) resume_data;
  decltype(&::nghttp2_session_get_outbound_queue_size) queued_frames;
  decltype(&::nghttp2_submit_settings) submit_settings;
  decltype(&::nghttp2_submit_request) submit_request;
  decltype(&::nghttp2_submit_rst_stream) submit_reset;
  decltype(&::nghttp2_strerror) error_text;
  decltype(&::nghttp2_http2_strerror) code_name;
};

/// The error names the missing library or symbol.
std::expected<Nghttp2, std::string> load_nghttp2();

}  // namespace io_real::host
