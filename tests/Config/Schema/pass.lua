function on_request() end
