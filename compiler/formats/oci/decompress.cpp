#include "compiler/formats/oci/decompress.h"

#define ZLIB_CONST
#include <fmt/format.h>
#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <memory>

namespace herdc::oci {
namespace {

constexpr std::string_view gzip_magic = "\x1f\x8b";
constexpr std::string_view zstd_magic = "\x28\xb5\x2f\xfd";
constexpr std::size_t head_size = 512;
constexpr std::size_t output_size = 128u << 10;

/// Docker takes such a frame for the start of zstd data, even if it is also a tar header. Source: RFC 8878,
/// section 3.1.2, and Moby 26, `DetectCompression` in `pkg/archive/archive.go`.
bool is_skippable_frame(std::string_view head) {
  return !head.empty() && (head.front() & 0xf0) == 0x50 && head.substr(1).starts_with("\x2a\x4d\x18");
}

bool is_unsupported(std::string_view head) {
  return head.starts_with("\xfd\x37zXZ") || head.starts_with("BZh") || is_skippable_frame(head);
}

class GzipDecoder {
 public:
  static constexpr std::string_view name = "gzip";

  GzipDecoder() {
    if (inflateInit2(&state_, MAX_WBITS + 16) != Z_OK) throw std::bad_alloc();  // 16 selects the gzip header
  }
  GzipDecoder(const GzipDecoder&) = delete;
  ~GzipDecoder() { inflateEnd(&state_); }

  bool is_complete() const { return complete_; }

  /// Consumes a prefix of `input` and returns the number of bytes written to `output`.
  Result<std::size_t> step(std::string_view& input, std::string& output) {
    if (complete_) {
      return Failure{input.front() == gzip_magic.front() ? "it has a second gzip member"
                                                         : "it has trailing data after the gzip stream"};
    }
    const auto offered = std::min(input.size(), output_size);
    state_.next_in = reinterpret_cast<const Bytef*>(input.data());
    state_.avail_in = static_cast<uInt>(offered);
    state_.next_out = reinterpret_cast<Bytef*>(output.data());
    state_.avail_out = static_cast<uInt>(output.size());
    const int status = inflate(&state_, Z_NO_FLUSH);
    if (status != Z_OK && status != Z_STREAM_END && status != Z_BUF_ERROR) {
      return Failure{fmt::format("its gzip data is corrupt ({})", state_.msg ? state_.msg : zError(status))};
    }
    complete_ = status == Z_STREAM_END;
    input.remove_prefix(offered - state_.avail_in);
    return output.size() - state_.avail_out;
  }

 private:
  z_stream state_{};
  bool complete_ = false;
};

/// Accepts several frames, because zstd:chunked layers have one for each file.
class ZstdDecoder {
 public:
  static constexpr std::string_view name = "zstd";

  ZstdDecoder() {
    if (!state_) throw std::bad_alloc();
    ZSTD_DCtx_setParameter(state_.get(), ZSTD_d_windowLogMax, 25);  // 32 MiB, enough for level 20
  }

  bool is_complete() const { return complete_; }

  Result<std::size_t> step(std::string_view& input, std::string& output) {
    ZSTD_inBuffer in{input.data(), input.size(), 0};
    ZSTD_outBuffer out{output.data(), output.size(), 0};
    const auto status = ZSTD_decompressStream(state_.get(), &out, &in);
    if (ZSTD_isError(status)) {
      return Failure{fmt::format("its zstd data is corrupt ({})", ZSTD_getErrorName(status))};
    }
    complete_ = status == 0;
    input.remove_prefix(in.pos);
    return out.pos;
  }

 private:
  std::unique_ptr<ZSTD_DCtx, std::size_t (*)(ZSTD_DCtx*)> state_{ZSTD_createDCtx(), ZSTD_freeDCtx};
  bool complete_ = false;
};

template <class Decoder>
ByteStream decoded(ByteStream input, Budget& budget) {
  struct State {
    Decoder decoder;
    std::string_view pending;
    std::string output = std::string(output_size, '\0');
  };
  return
      [input = std::move(input), state = std::make_shared<State>(), &budget]() -> Result<std::string_view> {
        for (auto& [decoder, pending, output] = *state;;) {
          if (pending.empty()) {
            const auto chunk = input();
            if (!chunk) return chunk.failure();
            pending = *chunk;
          }
          const bool at_end = pending.empty();
          if (at_end && decoder.is_complete()) return std::string_view();
          const auto size = decoder.step(pending, output);
          if (!size) return size.failure();
          if (const auto counted = budget.count_unpacked(*size); !counted) return counted.failure();
          if (*size > 0) return std::string_view(output.data(), *size);
          if (at_end && !decoder.is_complete()) {
            return Failure{fmt::format("its {} data is truncated", Decoder::name)};
          }
        }
      };
}

}  // namespace

Result<PeekedStream> peek(ByteStream stream) {
  std::string head;
  std::string_view rest;  // of the last chunk, which stays valid until `stream` is called again
  while (head.size() < head_size) {
    const auto chunk = stream();
    if (!chunk) return chunk.failure();
    if (chunk->empty()) break;
    const auto taken = std::min(chunk->size(), head_size - head.size());
    head += chunk->substr(0, taken);
    rest = chunk->substr(taken);
  }
  auto replay = [head, rest, stream = std::move(stream), first = true]() mutable -> Result<std::string_view> {
    if (std::exchange(first, false)) return std::string_view(head);
    if (!rest.empty() || head.size() < head_size) return std::exchange(rest, {});
    return stream();
  };
  return PeekedStream{std::move(head), std::move(replay)};
}

bool is_compressed(std::string_view head) {
  return head.starts_with(gzip_magic) || head.starts_with(zstd_magic) || is_unsupported(head);
}

ByteStream decompress(PeekedStream input, Budget& budget) {
  if (input.head.starts_with(gzip_magic)) return decoded<GzipDecoder>(std::move(input.stream), budget);
  if (input.head.starts_with(zstd_magic)) return decoded<ZstdDecoder>(std::move(input.stream), budget);
  if (!is_unsupported(input.head)) return std::move(input.stream);
  return []() -> Result<std::string_view> {
    return Failure{"it starts like xz, bzip2 or a skippable frame, but only gzip and zstd are supported"};
  };
}

}  // namespace herdc::oci
