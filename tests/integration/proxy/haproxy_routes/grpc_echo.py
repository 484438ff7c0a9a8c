"""A gRPC server and client of the real library. The messages are plain bytes, so nothing has to be generated."""
import threading
from concurrent.futures import ThreadPoolExecutor

import grpc


def serve(address, certificate):
    """Starts a server without TLS on port 18050, and with the PEM file `certificate` on port 18051."""
    def echo(messages, context):
        yield from messages
        context.abort(grpc.StatusCode.NOT_FOUND, "the end")  # the status travels in the trailers

    methods = {"Echo": grpc.stream_stream_rpc_method_handler(echo)}
    server = grpc.server(ThreadPoolExecutor(2), [grpc.method_handlers_generic_handler("test.Test", methods)])
    server.add_insecure_port(f"{address}:18050")
    pem = certificate.read_bytes()
    server.add_secure_port(f"{address}:18051", grpc.ssl_server_credentials([(pem, pem)]))
    server.start()
    threading.Thread(target=server.wait_for_termination, daemon=True).start()  # an unreferenced server would stop


def call(target, host, authority=None):
    """Sends two messages, and returns the answers and the final status. With `authority`, a PEM file, uses TLS."""
    options = [("grpc.default_authority", host), ("grpc.enable_http_proxy", 0)]
    if authority:
        channel = grpc.secure_channel(target, grpc.ssl_channel_credentials(authority.read_bytes()), options)
    else:
        channel = grpc.insecure_channel(target, options)
    answers = []
    with channel:
        try:
            for answer in channel.stream_stream("/test.Test/Echo")(iter([b"one", b"two"]), timeout=20):
                answers.append(answer)
        except grpc.RpcError as error:
            answers.append(error.details())
    return answers
