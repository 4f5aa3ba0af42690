// The lower bound for the proxy benchmark: a single-threaded TCP relay that parses nothing, counts nothing and has no timeouts. A small
// request costs it two reads, two writes and a share of epoll_wait.
// usage: relay PORT SERVER_ADDRESS SERVER_PORT
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <errno.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <unistd.h>

enum { MAX_DESCRIPTORS = 4096, BUFFER_SIZE = 16384, EVENTS_PER_WAIT = 256 };

// One socket, indexed by its descriptor. The bytes from start to end were read from it and wait for its peer, which is 0 if unused.
static struct side { int peer, start, end; char bytes[BUFFER_SIZE]; } sides[MAX_DESCRIPTORS];

static int open_socket(void)
{
    int on = 1, fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    if (fd < 0 || fd >= MAX_DESCRIPTORS)
        errx(1, "too many connections");
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return fd;
}

static void watch(int epoll, int fd, int peer)
{
    sides[fd].peer = peer;
    sides[fd].start = sides[fd].end = 0;
    epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){ EPOLLIN | EPOLLOUT | EPOLLRDHUP | EPOLLET, { .fd = fd } });
}

// Copies from a socket to its peer until one of them would block. Returns false if the connection has ended.
static bool forward(int fd, bool hung_up)
{
    struct side *side = &sides[fd];
    for (bool drained = false;;) {
        if (side->start == side->end) {
            if (drained)
                return true;
            int received = recv(fd, side->bytes, BUFFER_SIZE, 0);
            if (received <= 0)
                return received < 0 && errno == EAGAIN;
            side->start = 0;
            side->end = received;
            drained = received < BUFFER_SIZE && !hung_up;
        }
        int sent = send(side->peer, side->bytes + side->start, side->end - side->start, MSG_NOSIGNAL);
        if (sent < 0)
            return errno == EAGAIN;
        side->start += sent;
    }
}

static void handle(int fd, unsigned events)
{
    int peer = sides[fd].peer;
    if (peer == 0)
        return;
    bool is_open = !(events & ~EPOLLOUT) || forward(fd, events & (EPOLLRDHUP | EPOLLERR));
    if (is_open && (events & EPOLLOUT) && sides[peer].start < sides[peer].end)
        is_open = forward(peer, true);
    if (is_open)
        return;
    close(fd);
    close(peer);
    sides[fd].peer = sides[peer].peer = 0;
}

int main(int count, char **arguments)
{
    if (count != 4)
        errx(2, "usage: relay PORT SERVER_ADDRESS SERVER_PORT");
    struct sockaddr_in local = { AF_INET, htons(atoi(arguments[1])), { htonl(INADDR_ANY) }, { 0 } };
    struct sockaddr_in remote = { AF_INET, htons(atoi(arguments[3])), { inet_addr(arguments[2]) }, { 0 } };
    int on = 1, epoll = epoll_create1(0), listener = open_socket();
    setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
    if (bind(listener, (struct sockaddr *)&local, sizeof local) < 0 || listen(listener, SOMAXCONN) < 0)
        err(1, "port %s", arguments[1]);
    epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &(struct epoll_event){ EPOLLIN, { .fd = listener } });
    for (struct epoll_event events[EVENTS_PER_WAIT];;) {
        int ready = epoll_wait(epoll, events, EVENTS_PER_WAIT, -1);
        for (int i = 0; i < ready; i++) {
            if (events[i].data.fd != listener) {
                handle(events[i].data.fd, events[i].events);
                continue;
            }
            int client = accept4(listener, NULL, NULL, SOCK_NONBLOCK);
            if (client < 0)
                continue;
            // Descriptors are assigned in ascending order, so if this one is in range, the client's descriptor is too.
            int server = open_socket();
            connect(server, (struct sockaddr *)&remote, sizeof remote);
            watch(epoll, client, server);
            watch(epoll, server, client);
        }
    }
}
