# The static binary alone, to run beside a volume:
#   docker build -t lastwrite .
#   docker run --rm -v VOLUME:/data:ro lastwrite analyze /data
FROM golang:1.27 AS build
WORKDIR /src
COPY . .
RUN CGO_ENABLED=0 go build -trimpath -ldflags '-s -w' -o /lastwrite ./cmd/lastwrite

FROM scratch
COPY --from=build /lastwrite /lastwrite
ENTRYPOINT ["/lastwrite"]
