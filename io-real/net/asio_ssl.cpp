// Compiles Asio's TLS implementation once for the whole program.
#include <boost/asio/ssl/impl/src.hpp>
