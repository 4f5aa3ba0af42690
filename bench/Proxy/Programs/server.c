// Servers that cost less than a proxy: IMAP that accepts every command, and HTTP that reads a whole upload before it responds.
//
// usage: server imap|upload PORT
#define _GNU_SOURCE
#include <arpa/inet.h>
#include <err.h>
#include <netinet/tcp.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

enum { MAX_FILES = 4096, INPUT_SIZE = 1 << 18, TAG_SIZE = 32 };

static char input[INPUT_SIZE + 1], tags[MAX_FILES][TAG_SIZE];
static long body_left[MAX_FILES];

static void reply(int fd, const char *text) { send(fd, text, strlen(text), MSG_NOSIGNAL); }

// A line or a head always arrives in one read.
static void serve_imap(int fd, int length)
{
    char line[2 * TAG_SIZE];
    if (!tags[fd][0])
        sscanf(input, "%31s", tags[fd]);
    if (length > 2 && input[length - 3] == '}')
        return reply(fd, "+ OK\r\n");
    sprintf(line, "%s OK done\r\n", tags[fd]);
    tags[fd][0] = 0;
    reply(fd, line);
}

static void serve_upload(int fd, int length)
{
    if (body_left[fd] == 0) {
        char *end = strstr(input, "\r\n\r\n"), *field = strcasestr(input, "\ncontent-length:");
        body_left[fd] = !end || !field ? length : end + 4 - input + atol(strchr(field, ':') + 1);
    }
    if ((body_left[fd] -= length) == 0)
        reply(fd, "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok");
}

int main(int count, char **arguments)
{
    if (count != 3)
        return 2;
    bool is_imap = strcmp(arguments[1], "imap") == 0;
    int listener = socket(AF_INET, SOCK_STREAM, 0), epoll = epoll_create1(0), on = 1;
    struct sockaddr_in address = { AF_INET, htons(atoi(arguments[2])), { INADDR_ANY }, { 0 } };
    setsockopt(listener, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    if (bind(listener, (struct sockaddr *)&address, sizeof address) < 0 || listen(listener, MAX_FILES) < 0)
        err(1, "cannot listen");
    epoll_ctl(epoll, EPOLL_CTL_ADD, listener, &(struct epoll_event){ EPOLLIN, { .fd = listener } });
    for (struct epoll_event events[256];;) {
        for (int i = 0, ready = epoll_wait(epoll, events, 256, -1); i < ready; i++) {
            int fd = events[i].data.fd, length;
            if (fd == listener) {
                if ((fd = accept(listener, NULL, NULL)) < 0 || fd >= MAX_FILES)
                    err(1, "cannot accept");
                body_left[fd] = tags[fd][0] = 0;
                epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &(struct epoll_event){ EPOLLIN, { .fd = fd } });
                reply(fd, is_imap ? "* OK ready\r\n" : "");
            } else if ((length = recv(fd, input, INPUT_SIZE, 0)) <= 0) {
                close(fd);
            } else {
                input[length] = 0;
                (is_imap ? serve_imap : serve_upload)(fd, length);
            }
        }
    }
}
