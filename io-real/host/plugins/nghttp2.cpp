#include "io-real/host/plugins/nghttp2.hpp"

#include "io-real/host/system/library.hpp"

namespace io_real::host {

std::expected<Nghttp2, std::string> load_nghttp2() {
  Library library({"libnghttp2.so.14"}, "libnghttp2-14");
  Nghttp2 found{};
  library.find(found.callbacks_new, "nghttp2_session_callbacks_new");
  library.find(found.callbacks_del, "nghttp2_session_callbacks_del");
  library.find(found.on_header, "nghttp2_session_callbacks_set_on_header_callback");
  library.find(found.on_data, "nghttp2_session_callbacks_set_on_data_chunk_recv_callback");
  library.find(found.on_frame, "nghttp2_session_callbacks_set_on_frame_recv_callback");
  library.find(found.on_begin_headers, "nghttp2_session_callbacks_set_on_begin_headers_callback");
  library.find(found.on_frame_sent, "nghttp2_session_callbacks_set_on_frame_send_callback");
  library.find(found.on_close, "nghttp2_session_callbacks_set_on_stream_close_callback");
  library.find(found.option_new, "nghttp2_option_new");
  library.find(found.option_del, "nghttp2_option_del");
  library.find(found.set_manual_windows, "nghttp2_option_set_no_auto_window_update");
  library.find(found.client_new, "nghttp2_session_client_new2");
  library.find(found.consume_connection, "nghttp2_session_consume_connection");
  library.find(found.consume_stream, "nghttp2_session_consume_stream");
  library.find(found.session_del, "nghttp2_session_del");
  library.find(found.receive, "nghttp2_session_mem_recv");
  library.find(found.send, "nghttp2_session_mem_send");
  library.find(found.resume_data, "nghttp2_session_resume_data");
  library.find(found.queued_frames, "nghttp2_session_get_outbound_queue_size");
  library.find(found.submit_settings, "nghttp2_submit_settings");
  library.find(found.submit_request, "nghttp2_submit_request");
  library.find(found.submit_reset, "nghttp2_submit_rst_stream");
  library.find(found.error_text, "nghttp2_strerror");
  library.find(found.code_name, "nghttp2_http2_strerror");
  if (!library.error().empty()) return std::unexpected(library.error());
  return found;
}

}  // namespace io_real::host
