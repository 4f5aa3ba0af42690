// The benchmark's client for a fixed rate and for TLS handshakes. wrk has no fixed rate and resumes TLS sessions; h2load sends in bursts.
// Requests are due at random times (a Poisson process with a fixed seed), and latency counts from that time. A stall of the proxy thus
// counts for every request that it delays. Any failed request ends the program with status 1.
//
// usage: client -a ADDRESS -p PORT -u PATH -c CONNECTIONS -d SECONDS [-i INTERVALS] [-r RATE] [-t] [-2] [-n] [-s] [-H 'name: value']...
//   -x  redis, postgres or imap in place of HTTP; the first request of a connection logs in
//   -r  requests per second; without it, each connection sends its next request at once
//   -t  TLS      -2  HTTP/2 over TLS      -n  a new connection for each request      -s  resume TLS sessions
// Prints a line with the TLS parameters when the measurement starts, then one line of latencies in microseconds after each interval.
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <math.h>
#include <netinet/tcp.h>
#include <openssl/ssl.h>
#include <stdbool.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

enum { MAX_CONNECTIONS = 256, MAX_HEADERS = 32, MAX_SAMPLES = 1 << 23, REQUEST_SIZE = 8192, INPUT_SIZE = 65536, STALL_SECONDS = 10 };
enum { FRAME_HEADER = 9, DATA = 0, HEADERS = 1, RST_STREAM = 3, SETTINGS = 4, GOAWAY = 7, END_STREAM = 1, ACK = 1, END_HEADERS = 4 };

struct connection {
    int fd, stream, buffered;
    SSL *tls;
    SSL_SESSION *session;
    bool is_busy, is_sent;
    double due;
    long body_left;     // HTTP/1.1: -1 until the head has arrived
    unsigned char input[INPUT_SIZE + 1];
};

// A reply is complete once it contains the ending.
#define BYTES(text) { text, sizeof text - 1 }
static const struct protocol {
    const char *name;
    struct { const char *bytes; int length; } login, request, ending;
} protocols[] = {
    { "redis", BYTES("SET key value\r\n"), BYTES("*2\r\n$3\r\nGET\r\n$3\r\nkey\r\n"), BYTES("\r\n") },
    { "postgres", BYTES("\0\0\0\x17\0\3\0\0user\0postgres\0\0"), BYTES("Q\0\0\0\x0dselect 1\0"), BYTES("Z\0\0\0\5I") },
    { "imap", BYTES("a LOGIN user@bench.test secret\r\n"), BYTES("a NOOP\r\n"), BYTES("a OK") },
}, *protocol;

static struct connection connections[MAX_CONNECTIONS], *idle[MAX_CONNECTIONS];
static unsigned idle_first, idle_end;
static int epoll, port, header_count, samples[MAX_SAMPLES], sample_count;
static in_addr_t address;
static bool uses_http2, reconnects, resumes;
static const char *path = "/", *headers[MAX_HEADERS];
static char parameters[200] = "plain";
static SSL_CTX *context;

static double now(void)
{
    struct timespec time;
    clock_gettime(CLOCK_MONOTONIC, &time);
    return time.tv_sec + time.tv_nsec / 1e9;
}

// Returns false if the handshake or the connect is still in progress.
static bool transmit(struct connection *c, const void *bytes, int length)
{
    int sent = c->tls ? SSL_write(c->tls, bytes, length) : send(c->fd, bytes, length, 0);
    if (sent != length && (sent >= 0 || errno != EAGAIN))
        err(1, "cannot send");
    return sent == length;
}

// RFC 7541 section 5.2, without Huffman coding.
static unsigned char *put_string(unsigned char *at, const char *text, int length)
{
    *at++ = length < 127 ? length : 127;
    for (int rest = length - 127; rest >= 0; rest = rest < 128 ? -1 : rest / 128)
        *at++ = rest < 128 ? rest : 128 + rest % 128;
    return mempcpy(at, text, length);
}

// Like a browser, the first request adds its headers to the dynamic table, and later ones refer to them.
static int write_http2(struct connection *c, unsigned char *request)
{
    // The preface, empty SETTINGS, and a WINDOW_UPDATE that lasts for the whole run.
    static const char preface[] = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" "\0\0\0\4\0\0\0\0\0" "\0\0\4\10\0\0\0\0\0\x7f\0\0\0";
    const int indexed = 0x80, add_to_table = 0x40, first_dynamic = 62;
    unsigned char *frame = c->stream == 1 ? mempcpy(request, preface, sizeof preface - 1) : request;
    unsigned char *at = mempcpy(frame + FRAME_HEADER, "\x82\x87\x01\x0a" "bench.test" "\x04", 15);     // GET, https, :authority, :path
    at = put_string(at, path, strlen(path));
    for (int i = 0; i < header_count; i++) {
        const char *colon = strchr(headers[i], ':');
        *at++ = c->stream == 1 ? add_to_table : indexed | (first_dynamic + header_count - 1 - i);
        if (c->stream == 1)
            at = put_string(put_string(at, headers[i], colon - headers[i]), colon + 2, strlen(colon + 2));
    }
    int length = at - frame - FRAME_HEADER, id = c->stream;
    unsigned char header[] = { 0, length >> 8, length, HEADERS, END_STREAM | END_HEADERS, id >> 24, id >> 16, id >> 8, id };
    memcpy(frame, header, FRAME_HEADER);
    return at - request;
}

static int write_http1(char *request)
{
    int length = sprintf(request, "GET %s HTTP/1.1\r\nHost: bench.test\r\n%s", path, reconnects ? "Connection: close\r\n" : "");
    for (int i = 0; i < header_count; i++)
        length += sprintf(request + length, "%s\r\n", headers[i]);
    return length + sprintf(request + length, "\r\n");
}

static int write_request(struct connection *c, unsigned char *request)
{
    if (!protocol)
        return uses_http2 ? write_http2(c, request) : write_http1((char *)request);
    __auto_type text = c->stream == 1 ? protocol->login : protocol->request;
    memcpy(request, text.bytes, text.length);
    return text.length;
}

static bool parse_reply(struct connection *c)
{
    if (!memmem(c->input, c->buffered, protocol->ending.bytes, protocol->ending.length))
        return false;
    c->buffered = 0;
    return true;
}

// Consumes the input. Returns true if the response is complete.
static bool parse_http1(struct connection *c)
{
    char *head = (char *)c->input;
    if (c->body_left < 0) {
        head[c->buffered] = 0;
        char *end = strstr(head, "\r\n\r\n"), *length = strcasestr(head, "\ncontent-length:");
        if (!end)
            return false;
        if (strncmp(head, "HTTP/1.1 200", 12) != 0 || !length)
            errx(1, "unexpected response: %.100s", head);
        c->body_left = end + 4 - head + atol(strchr(length, ':') + 1);
    }
    c->body_left -= c->buffered;
    c->buffered = 0;
    return c->body_left == 0;
}

static bool parse_http2(struct connection *c)
{
    const int status_200 = 0x88;
    bool is_complete = false;
    unsigned char *frame = c->input;
    for (int size; c->buffered >= FRAME_HEADER && c->buffered >= (size = FRAME_HEADER + (frame[1] << 8 | frame[2])); frame += size) {
        int type = frame[3], flags = frame[4];
        if (type == RST_STREAM || type == GOAWAY || (type == HEADERS && !memchr(frame + FRAME_HEADER, status_200, 4)))
            errx(1, "unexpected HTTP/2 frame of type %d", type);
        if (type == SETTINGS && !(flags & ACK))
            transmit(c, (unsigned char[FRAME_HEADER]){ 0, 0, 0, SETTINGS, ACK }, FRAME_HEADER);
        is_complete |= (type == DATA || type == HEADERS) && (flags & END_STREAM);
        c->buffered -= size;
    }
    memmove(c->input, frame, c->buffered);
    return is_complete;
}

static void open_connection(struct connection *c)
{
    struct sockaddr_in target = { AF_INET, htons(port), { address }, { 0 } };
    int on = 1;
    c->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    c->stream = 1;
    setsockopt(c->fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (connect(c->fd, (struct sockaddr *)&target, sizeof target) < 0 && errno != EINPROGRESS)
        err(1, "cannot connect");
    epoll_ctl(epoll, EPOLL_CTL_ADD, c->fd, &(struct epoll_event){ EPOLLIN | EPOLLOUT | EPOLLET, { .ptr = c } });
    if (!context)
        return;
    c->tls = SSL_new(context);
    SSL_set_fd(c->tls, c->fd);
    SSL_set_tlsext_host_name(c->tls, "bench.test");
    SSL_set_session(c->tls, c->session);
    SSL_set_connect_state(c->tls);
}

static void close_connection(struct connection *c)
{
    if (c->tls && resumes) {
        if (c->session && !SSL_session_reused(c->tls))
            errx(1, "a TLS session was not resumed");
        SSL_SESSION_free(c->session);
        c->session = SSL_get1_session(c->tls);
        SSL_set_shutdown(c->tls, SSL_SENT_SHUTDOWN);    // keeps the session resumable
    }
    SSL_free(c->tls);
    close(c->fd);
    c->fd = 0;
}

static void describe(SSL *tls)
{
    EVP_PKEY *key = X509_get0_pubkey(SSL_get0_peer_certificate(tls));
    snprintf(parameters, sizeof parameters, "%s, %s, group %s, key %s with %d bits", SSL_get_version(tls), SSL_get_cipher_name(tls),
        SSL_group_to_name(tls, SSL_get_negotiated_group(tls)), EVP_PKEY_get0_type_name(key), EVP_PKEY_get_bits(key));
}

static void finish(struct connection *c)
{
    if (sample_count == MAX_SAMPLES)
        errx(1, "too many requests in one interval");
    samples[sample_count++] = (now() - c->due) * 1e6;
    if (c->tls && sample_count == 1)
        describe(c->tls);
    c->is_busy = false;
    c->stream += 2;
    if (reconnects)
        close_connection(c);
    idle[idle_end++ % MAX_CONNECTIONS] = c;
}

static void advance(struct connection *c)
{
    static unsigned char request[REQUEST_SIZE];
    if (c->is_busy && !c->is_sent) {
        c->is_sent = transmit(c, request, write_request(c, request));
        return;
    }
    while (c->is_busy) {
        unsigned char *end = c->input + c->buffered;
        int received = c->tls ? SSL_read(c->tls, end, INPUT_SIZE - c->buffered) : recv(c->fd, end, INPUT_SIZE - c->buffered, 0);
        if (received < 0 && errno == EAGAIN)
            return;
        if (received <= 0)
            errx(1, "the connection ended before the response");
        c->buffered += received;
        if (protocol ? parse_reply(c) : uses_http2 ? parse_http2(c) : parse_http1(c))
            finish(c);
    }
}

// Starts a request on the connection that has been idle for the longest time.
static void start(double due)
{
    struct connection *c = idle[idle_first++ % MAX_CONNECTIONS];
    c->is_busy = true;
    c->is_sent = false;
    c->due = due;
    c->body_left = -1;
    if (c->fd == 0)
        open_connection(c);
    advance(c);
}

static int handle_events(double seconds)
{
    struct epoll_event events[MAX_CONNECTIONS];
    struct timespec timeout = { seconds, fmod(seconds, 1) * 1e9 };
    int ready = epoll_pwait2(epoll, events, MAX_CONNECTIONS, &timeout, NULL);
    for (int i = 0; i < ready; i++)
        advance(events[i].data.ptr);
    return ready;
}

static void finish_all(unsigned count)
{
    while (idle_end - idle_first < count) {
        if (handle_events(STALL_SECONDS) == 0)
            errx(1, "no response for %d s", STALL_SECONDS);
    }
}

// Sends the requests that are due within an interval, and waits for their responses.
static void run_interval(double seconds, double rate, int count)
{
    double due = now(), end = due + seconds;
    for (sample_count = 0; due < end;) {
        if (rate == 0)
            due = now();
        bool has_idle = idle_first != idle_end;
        if (has_idle && due <= now()) {
            start(due);
            due += rate == 0 ? 0 : -log(1 - drand48()) / rate;
        } else if (handle_events(has_idle ? fmax(0, due - now()) : STALL_SECONDS) == 0 && !has_idle) {
            errx(1, "no response for %d s", STALL_SECONDS);
        }
    }
    finish_all(count);
}

int main(int argument_count, char **arguments)
{
    int count = 1, intervals = 1;
    double seconds = 1, rate = 0;
    for (int option; (option = getopt(argument_count, arguments, "a:p:u:c:d:i:r:t2nsH:x:")) != -1;) {
        switch (option) {
        case 'a': address = inet_addr(optarg); break;
        case 'p': port = atoi(optarg); break;
        case 'u': path = optarg; break;
        case 'c': count = fmin(atoi(optarg), MAX_CONNECTIONS); break;
        case 'd': seconds = atof(optarg); break;
        case 'i': intervals = atoi(optarg); break;
        case 'r': rate = atof(optarg); break;
        case 't': context = SSL_CTX_new(TLS_client_method()); break;
        case '2': uses_http2 = true; break;
        case 'n': reconnects = true; break;
        case 's': resumes = true; break;
        case 'H': headers[header_count++ % MAX_HEADERS] = optarg; break;
        case 'x':
            for (unsigned i = 0; i < sizeof protocols / sizeof *protocols; i++)
                protocol = strcmp(optarg, protocols[i].name) == 0 ? &protocols[i] : protocol;
            break;
        default: return 2;
        }
    }
    if (header_count > MAX_HEADERS || (uses_http2 && !context))
        errx(2, "at most %d headers are allowed, and -2 needs -t", MAX_HEADERS);
    if (context)
        SSL_CTX_set_read_ahead(context, 1);
    if (uses_http2)
        SSL_CTX_set_alpn_protos(context, (const unsigned char *)"\2h2", 3);
    prctl(PR_SET_TIMERSLACK, 1);    // by default, the kernel may wake the client 50 µs late
    srand48(1);
    epoll = epoll_create1(0);

    // One request on each connection opens it, or obtains its first TLS session.
    for (int i = 0; i < count; i++) {
        idle[idle_end++ % MAX_CONNECTIONS] = &connections[i];
        start(now());
    }
    finish_all(count);
    printf("%s\n", parameters);
    fflush(stdout);
    while (intervals-- > 0) {
        run_interval(seconds, rate, count);
        for (int i = 0; i < sample_count; i++)
            printf("%d ", samples[i]);
        printf("\n");
        fflush(stdout);
    }
}
