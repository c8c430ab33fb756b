select v->>'id' as unpublished from input
except select v->>'order' from output where topic = 'accepted'
