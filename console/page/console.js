/* Built by make fix-console. Contains Preact (MIT). */
var $,To,ks,pe,$t,dt,Ao,it,Co,Ot,Mt,Po,He=Symbol.for("pv"),mt={},ut=[],Ss=/^m(i|n|o|s|text|space)$/,Ro=Array.isArray,No=ut.
slice,Ce=Object.assign;function Ae(e){e&&e.parentNode&&e.remove()}function at(e,t,o,s,r){var i={type:e,props:t,key:o,ref:s,__k:null,__:null,__b:0,__e:null,__c:null,constructor:He,__v:r||
++To,__i:-1,__u:0};return!r&&$.vnode&&$.vnode(i),i}function p(e){return e.children}function ct(e,t){this.props=e,this.context=t,this.__g=0}function Pe(e,t){if(t!=null){for(var o;t<
e.__k.length;t++)if((o=e.__k[t])&&o.__e)return o.__e;if(typeof e.type!="function"||e.props.__P)return null}return e.__&&
Pe(e.__,e.__i+1)}function Et(e){(8&e.__g||(e.__g|=8,pe.push(e),dt++))&&$t==$.debounceRendering||(($t=$.debounceRendering)||
queueMicrotask)($o)}function $o(){try{for(var e,t,o,s,r,i,a,c=1;pe.length;)if($.__k&&$.__k(),pe.length>c&&pe.sort(Ao),e=
pe.shift(),c=pe.length,e&&8&e.__g&&(r=e.__P)&&(s=(t=e.__v).__e,i=[],a=[],(o=Ce({constructor:He},t)).__v=t.__v+1,$.vnode&&
$.vnode(o),Lt(r,o,t,e.__n,r.namespaceURI,32&t.__u?[s]:null,i,s||Pe(t),32&t.__u,a),o.__v=t.__v,o.__.__k[o.__i]=o,Lo(i,o,a),
t.__=t.__e=null,o.__e!=s))for(;(o=o.__)&&o.__c&&!o.props.__P;)o.__e=null,o.__k.some(function(m){return m&&(o.__e=m.__e)})}finally{
(dt=pe.length)&&($t||queueMicrotask)($o)}}function Mo(e,t,o,s,r,i,a,c,m,u,d){var h,f,l,g,L,R,O,N=s.__k||ut;for(Ro(t)||(t=
[t]),m=xs(o,t,N,m,R=t.length),h=0;h<R;h++)(l=o.__k[h])!=null&&(f=~l.__i&&N[l.__i]||mt,l.__i=h,O=Lt(e,l,f,r,i,a,c,m,u,d),
g=l.__e,(f.ref!=l.ref||8&f.__u)&&(f.ref&&It(f.ref,null,l,f),l.ref&&d.push(l.ref,l.__c||g,l)),L=L||g,!(4&l.__u)||l.__v&&m&&
m==f.__e&&typeof l.type=="function"?typeof l.type=="function"&&O!==void 0?m=O:g&&(m=g.nextSibling):m=Eo(l,m,e,!f.__v),f.
__&&(f.__=f.__e=null),l.__u&=-21);return o.__e=L,m}function xs(e,t,o,s,r){var i,a,c,m,u,d,h,f,l,g=o.length,L=g,R=0,O=0,N=e.
__k=Array(r);for(i=0;i<r;i++)(a=t[i])!=null&&typeof a!="boolean"&&typeof a!="function"?(typeof a!="object"||a.constructor===
String?a=N[i]=at(null,a):Ro(a)?a=N[i]=at(p,{children:a}):a.constructor===He&&a.__b?a=N[i]=at(a.type,a.props,a.key,a.ref,
a.__v):N[i]=a,m=i+R,a.__=e,a.__b=e.__b+1,c=null,~(u=a.__i=Ts(a,o,m,L))&&(L--,(c=o[u])&&(c.__u|=2)),c&&c.__v?(a.__u|=16,u==
m-1?R--:u==m+1?R++:u!=m&&(u>m?R--:R++,O=1)):(~u||(r>g?R--:r<g&&R++),typeof a.type!="function"&&(a.__u|=4))):N[i]=null;if(O){
for(d=[],h=[],i=0;i<r;i++)if((a=N[i])&&16&a.__u){for(R=0,f=d.length;R<f;)d[l=R+f>>1]<a.__i?R=l+1:f=l;d[R]=a.__i,h[i]=R+1}
for(R=d.length;i--;)h[i]&&(h[i]==R?R--:N[i].__u|=4)}if(L)for(i=0;i<g;i++)!(c=o[i])||2&c.__u||(c.__e==s&&(s=Pe(c)),qt(c,c));
return s}function Eo(e,t,o,s){var r,i,a,c,m;if(typeof e.type=="function"){if(e.props.__P)return t;if(r=e.__k)for(i=0;i<r.
length;i++)(a=r[i])&&(a.__=e,t=Eo(a,t,o,!1));return t}for(t&&!t.parentNode&&(t=Pe(e))&&!t.parentNode&&(t=null),c=e.__e,m=
t;m&&m.nodeType==8;)m=m.nextSibling;for(c!=m&&(!s&&o.moveBefore&&c.parentNode?o.moveBefore(c,t):o.insertBefore(c,t||null)),
t=c;(t=t&&t.nextSibling)&&t.nodeType==8&&!t.data.startsWith("$s"););return t}function Ts(e,t,o,s){var r,i=e.key,a=e.type,c=t[o],m=c&&!(2&c.__u);if(c===null&&i==null||m&&i==c.key&&a==c.type)return o;
if(s>(m?1:0)){for(r=o-1;r>=0;r--)if((c=t[r])&&!(2&c.__u)&&i==c.key&&a==c.type)return r;for(r=o+1;r<t.length;r++)if((c=t[r])&&
!(2&c.__u)&&i==c.key&&a==c.type)return r}return-1}function xo(e,t,o){o==null&&(o=""),t[0]=="-"?e.setProperty(t,o):e[t]=o}
function rt(e,t,o,s,r){var i,a;if(t=="style")if(typeof o=="string")e.style.cssText=o;else{if(typeof s=="string"&&(e.style.
cssText=s=""),s)for(t in s)o&&t in o||xo(e.style,t);if(o)for(t in o)s&&o[t]===s[t]||xo(e.style,t,o[t])}else if(t[0]=="o"&&
t[1]=="n")typeof o!="function"&&(o=null),(e.__e||(e.__e={}))[t]=o,o&&typeof s=="function"||(a=Mt[t]||(Mt[t]=As(t)),(e.__a||
(e.__a={}))[t]=Ot,i=t!=(t=t.replace(Co,"$1")),(t=t.slice(2))[0]<"a"&&(t=t.toLowerCase()),o?e.addEventListener(t,a,i):e.removeEventListener(
t,a,i));else{if(r=="http://www.w3.org/2000/svg")t=t.replace(/xlink(H|:h)/,"h").replace(/sName$/,"s");else if(t!="width"&&
t!="height"&&t!="href"&&t!="list"&&t!="form"&&t!="tabIndex"&&t!="download"&&t!="rowSpan"&&t!="colSpan"&&t!="role"&&t!="p\
opover"&&t in e)try{return void(e[t]=o??"")}catch{}if(typeof o=="function")return;o==null||o===!1&&t[4]!="-"?e.removeAttribute(
t):e.setAttribute(t,t=="popover"&&o==1?"":o)}}function As(e){return function(t){var o=this.__e;if(o){if(o=o[e],t[it]==null)
t[it]=Ot++;else if(t[it]<this.__a[e])return;return o($.event?$.event(t):t)}}}function Lt(e,t,o,s,r,i,a,c,m,u){var d,h,f,
l,g,L,R,O,N,z,j,Nt,vo,wo,xe,ko,ue,Te,ce=t.type;if(t.constructor!==He)return null;128&o.__u&&(m=32&o.__u,d=o.__c.__z)&&(t.
__u|=m,h=i=[],d.nodeType==8?c=lt(d,i):i.push(d),c=i[0]||c),(d=$.__b)&&d(t);e:if(typeof ce=="function"){f=a.length;try{if(O=
t.props,N=(d=ce.prototype)&&d.render,z=(d=ce.contextType)&&s[d.__c],j=d?z?z.props.value:d.__:s,(l=o.__c)?(t.__c=l,2&l.__g&&
(l.__g|=1)):(N?t.__c=l=new ce(O,j):(t.__c=l=new ct(O,j),l.constructor=ce,l.render=Ps),z&&z.sub(l),l.state||(l.state={}),
l.__n=s,l.__g|=8,l.__h=[],l.__k=[]),N&&(l.__s||(l.__s=l.state),ce.getDerivedStateFromProps&&(l.__s==l.state&&(l.__s=Ce({},
l.__s)),Ce(l.__s,ce.getDerivedStateFromProps(O,l.__s)))),g=l.props,L=l.state,l.__v=t,o.__c){if(O!==g&&N&&!ce.getDerivedStateFromProps&&
l.componentWillReceiveProps&&l.componentWillReceiveProps(O,j),t.__v==o.__v&&!(8&l.__g)||!(4&l.__g)&&l.shouldComponentUpdate&&
l.shouldComponentUpdate(O,l.__s,j)===!1){t.__v!=o.__v&&(l.props=O,l.state=l.__s,l.__g&=-9),t.__e=o.__e,t.__k=o.__k,t.__k.
some(function(ee){ee&&(ee.__=t)}),ut.push.apply(l.__h,l.__k),l.__k=[],l.__h.length&&a.push(l),c=Pe(o);break e}l.componentWillUpdate&&
l.componentWillUpdate(O,l.__s,j),N&&l.componentDidUpdate&&l.__h.push(function(){l.componentDidUpdate(g,L,R)})}else N&&!ce.
getDerivedStateFromProps&&l.componentWillMount&&l.componentWillMount(),N&&l.componentDidMount&&l.__h.push(l.componentDidMount);
l.context=j,l.props=O,l.__P=e,l.__g&=-5,Nt=$.__r,vo=N?1:25;do l.__g&=-9,Nt&&Nt(t),d=l.render(l.props,l.state=l.__s,l.context);while(8&
l.__g&&--vo);N&&(ut.push.apply(l.__h,l.__k),l.__k=[]),l.state=l.__s,l.getChildContext&&(s=Ce({},s,l.getChildContext())),
N&&o.__c&&l.getSnapshotBeforeUpdate&&(R=l.getSnapshotBeforeUpdate(g,L)),wo=d&&d.type===p&&d.key==null?d.props.children:d,
O.__P&&(d=c,r=(e=O.__P).namespaceURI,m=i=null,o.props&&o.props.__P!=e&&(o.__k.some(function(ee){ee&&qt(ee,ee)}),o.__k=null),
c=o.__k&&Pe(o,0)),c=Mo(e,wo,t,o,s,r,i,a,c,m,u),O.__P&&(t.__e=null,c=d),t.__u&=-161,h&&h.some(Ae),l.__h.length&&a.push(l),
1&l.__g&&(l.__g&=-4)}catch(ee){if(a.length=f,t.__v=null,m||i)if(ee&&ee.then){if(t.__u|=128|m,i){for(~(ue=i.indexOf(c||void 0))||
(ue=i.length);(Te=i[ue-1])&&Te.nodeType==8;)ue--;for(;ue<i.length;ue++)if(Te=i[ue])if(i[ue]=null,xe){if(Te==ko)break}else{
if(Te.nodeType!=8)break;Te.data.startsWith("$s")&&(ko=lt(xe=Te))}}if(!xe){for(;c&&c.nodeType==8&&c.nextSibling;)c=c.nextSibling;
xe=c}(d=lt(xe=t.__c.__z||(t.__c.__z=xe)))?(t.__e=xe,c=d):t.__e=c,c=c&&c.nextSibling}else i&&i.some(Ae);else t.__e=o.__e;
t.__k||(t.__k=o.__k||[]),t.__k.some(function(So){So&&(So.__=t)}),ee&&ee.then||Oo(t),(d=o.__c)&&d.__v!=t&&((t.__c=d).__v=
t),$.__e(ee,t,o)}}else c=t.__e=Cs(o.__e,t,o,s,r,i,a,m,u,e);return(d=$.diffed)&&d(t),c}function lt(e,t){if(e&&e.nodeType==
8&&e.data.startsWith("$s"))for(var o=1;e=e.nextSibling;){if(e.nodeType==8){if(e.data.startsWith("$s"))o++;else if(e.data.
startsWith("/$s")&&!--o)return e}t&&t.push(e)}}function Oo(e){e&&(e.__c&&(e.__c.__g|=4),e.__k&&e.__k.some(Oo))}function Lo(e,t,o){
for(var s=0;s<o.length;)It(o[s++],o[s++],o[s++]);$.__c&&$.__c(t,e),e.some(function(r){try{e=r.__h,r.__h=[],e.some(function(i){
i.call(r)})}catch(i){$.__e(i,r.__v)}})}function Cs(e,t,o,s,r,i,a,c,m,u){var d,h,f,l,g,L,R,O,N=o.props||mt,z=t.props,j=t.
type;if(j=="svg"?r="http://www.w3.org/2000/svg":j=="math"?r="http://www.w3.org/1998/Math/MathML":r||(r="http://www.w3.or\
g/1999/xhtml"),i){for(d=0;d<i.length;d++)if((g=i[d])&&(j?g.localName==j:g.nodeType==3)){e=g,i[d]=null;break}}if(!e){if(O=
u.ownerDocument||document,!j)return O.createTextNode(z);e=O.createElementNS(r,j,z.is?z:u),c&&($.__m&&$.__m(t,i),c=!1),i=
null}if(j){if(u=j=="template"&&e.content||e,i=j=="textarea"&&z.defaultValue!=null?null:i&&No.call(u.childNodes),!c&&i)for(N=
{},d=0;d<e.attributes.length;d++)N[(g=e.attributes[d]).name]=g.value;for(d in N)g=N[d],d=="dangerouslySetInnerHTML"?f=g:
d=="children"||d in z||d=="value"&&"defaultValue"in z||d=="checked"&&"defaultChecked"in z||rt(e,d,null,g,r);for(d in z)g=
z[d],d=="children"?l=g:d=="dangerouslySetInnerHTML"?h=g:d=="value"?L=g:d=="checked"?R=g:c&&typeof g!="function"||N[d]===
g||rt(e,d,g,N[d],r);h?(c||f&&(h.__html==f.__html||h.__html==e.innerHTML)||(e.innerHTML=h.__html),t.__k=[]):(f&&(e.textContent=
""),(j=="foreignObject"||r=="http://www.w3.org/1998/Math/MathML"&&Ss.test(j))&&(r="http://www.w3.org/1999/xhtml"),Mo(u,l,
t,o,s,r,i,a,i?i[0]:o.__k&&Pe(o,0),c,m),i&&i.some(Ae)),c&&j!="textarea"||(d="value",j=="progress"&&L==null?e.removeAttribute(
d):L==null||L===e[d]&&(j!="progress"||L)||rt(e,d,L,N[d],r),d="checked",R!=null&&R!=e[d]&&rt(e,d,R,N[d],r))}else N===z||c&&
e.data==z||(e.data=z);return e}function It(e,t,o,s){try{typeof e=="function"?t?t.__x=e(t)||1:s&&(s=s.__c||s.__e)&&(t=s.__x)&&
(s.__x=null,typeof t=="function"?t():e(null)):e.current=t}catch(r){$.__e(r,o)}}function qt(e,t,o){var s,r,i,a;if($.unmount&&
$.unmount(e),!(s=e.ref)||s.current&&s.current!=e.__e||It(s,null,t,e),s=e.__c){if(s.componentWillUnmount)try{s.componentWillUnmount()}catch(c){
$.__e(c,t)}s.__P=s.__n=null}if(s=e.__k)for(a=0;a<s.length;a++)s[a]&&qt(s[a],t,typeof e.type!="function"||o&&!e.props.__P);
o||((s=e.__c)&&(s=s.__z)&&(r=lt(s,i=[]))&&(s==e.__e&&i.some(Ae),Ae(r),Ae(s)),Ae(e.__e)),e.__e=e.__c=e.__=null}function Ps(e,t,o){
return this.constructor(e,o)}function Io(e,t){var o,s,r,i;$.__&&$.__(e,t),t.nodeType==9&&(t=t.documentElement),s=(o=e&&32&
e.__u)?null:t.__k,t.__k=at(p,{children:[e]}),r=[],i=[],Lt(t,t.__k,s||mt,mt,t.namespaceURI,s?null:t.firstChild?No.call(t.
childNodes):null,r,s?s.__e:t.firstChild,o,i),Lo(r,t.__k,i),t.__k.props.children=null}function qo(e){function t(o){var s,r;return this.getChildContext||(s=new Set,(r={})[t.__c]=this,this.getChildContext=function(){
return r},this.shouldComponentUpdate=function(i){this.props.value!=i.value&&s.forEach(function(a){a.__g|=4,Et(a)})},this.
sub=function(i){s.add(i);var a=i.componentWillUnmount;i.componentWillUnmount=function(){s.delete(i),a&&a.call(i)}}),o.children}
return t.__c="__cC"+Po++,t.__=e,t.Provider=(t.Consumer=function(o,s){return o.children(s)}).contextType=t,t}$={__e:function(e,t,o,s){for(var r,i,a;t=t.__;)if((r=t.__c)&&(t=r.__v)&&!(1&r.__g)){r.__g|=4;try{if((a=(i=r.constructor)&&
i.getDerivedStateFromError)&&r.setState(i.getDerivedStateFromError(e)),r.componentDidCatch&&(r.componentDidCatch(e,s||{}),
a=1),a&&8&r.__g)return void(r.__g|=2)}catch(c){e=c}}throw dt=0,e}},To=0,ks=function(e){return e!=null&&e.constructor===He},
ct.prototype.setState=function(e,t){var o=this.__s;o&&o!=this.state||(o=this.__s=Ce({},this.state)),typeof e=="function"&&
(e=e(Ce({},o),this.props)),e&&(Ce(o,e),this.__v&&(t&&this.__k.push(t),Et(this)))},ct.prototype.forceUpdate=function(e){this.
__v&&(this.__g|=4,e&&this.__h.push(e),Et(this))},ct.prototype.render=p,pe=[],dt=0,Ao=function(e,t){return e.__v.__b-t.__v.
__b},it=Symbol(),Co=/(PointerCapture)$|Capture$/i,Ot=0,Mt={},Po=0;var Wo,Y,Bo,Bt=Object.is,pt=0,zo=[],ft=[],V=$,jo=V.__r,Fo=V.diffed,Do=V.__c,Ho=V.unmount;function Ge(e){var t=Wo++;V.__h&&
V.__h(Y,t,pt||e),pt=0;var o=Y.__H||(Y.__H={__:[],__h:[]});return o.__[t]||(o.__[t]={})}function S(e){return pt=1,Rs(Jo,e)}
function Rs(e,t,o){var s,r=Ge(2);return r.t=e,r.__c||(r.__=[o?o(t):Jo(void 0,t),function(i){var a=(r.__N||r.__)[0],c=r.t(
a,i);Bt(a,c)||(r.__N=[c,r.__[1]],r.__c.setState({}))}],r.__c=Y,Y.__f||(Y.__f=!0,Y.shouldComponentUpdate=(s=Y.shouldComponentUpdate,
function(i,a,c){var m=this.__H;if(!m)return!0;var u=!1,d=this.props!=i;if(m.__.some(function(f){f.__N&&(u=!0,Bt(f.__[0],
f.__N[0])||(d=!0))}),s){var h=s.call(this,i,a,c);return u?h||d:h}return!u||d}))),r.__}function te(e,t){var o=Ge(3);!V.__s&&
Ft(o.__H,t)&&(o.__P=!0,o.__=e,o.u=t,Y.__H.__h.push(o))}function Vo(e,t){var o=Ge(4);!V.__s&&Ft(o.__H,t)&&(o.__P=!1,o.__=
e,o.u=t,Y.__h.push(o))}function fe(e){return pt=5,Ns(function(){return{current:e}},[])}function Ns(e,t){var o=Ge(7);return Ft(o.__H,t)&&(o.__=e(),o.__H=t),o.__}function le(e){var t=Y.context[e.__c],o=Ge(9);return o.c=e,t?(o.__==null&&(o.__=!0,t.sub(Y)),t.props.value):e.__}function Ko(e){for(var t,o=[],s=function(){try{Ue(t)}catch(r){e?V.__e(r,{__:(t=t.__P)&&t.__v}):(t.__c=function(){throw r},
o.push(t))}};t=ft.shift();)s();ft=o}function $s(){var e;do for(Ko(1);e=zo.shift();){var t=e.__H;if(e.__P&&t)try{t.__h.some(
Ue),t.__h.some(jt),t.__h=[]}catch(o){t.__h=[],V.__e(o,e.__v)}}while(ft.length)}V.__k=Ko,V.__r=function(e){jo&&jo(e);var t=e.
__c,o=t.__H;o&&(Y==t?t.__h=[]:(o.__h.some(Ue),o.__h.some(jt)),o.__h=[],o.__.some(function(s){s.__N&&(s.__=s.__N),s.u=s.__N=
void 0})),Y=t,Wo=0},V.diffed=function(e){Fo&&Fo(e);var t=e.__c;t&&t.__H&&(t.__H.__h.length&&Go(zo.push(t)),t.__H.__.some(
function(o){o.u&&(o.__H=o.u)})),Y=null},V.__c=function(e,t){t.some(function(o){try{o.__h.some(Ue),o.__h=o.__h.filter(function(s){
return!s.__||jt(s)})}catch(s){o.__h=[function(){throw s}]}}),Do&&Do(e,t)},V.unmount=function(e){Ho&&Ho(e);var t,o,s=e.__c;
s&&s.__H&&(s.__H.__.some(function(r){try{if(r.__P&&r.__c){if(o===void 0){for(o=e.__;o&&(!o.__c||!o.__c.__P);)o=o.__;o=o&&
o.__c}r.__P=o,Go(ft.push(r))}else Ue(r)}catch(i){t=i}}),s.__H=void 0,t&&V.__e(t,s.__v))};var Uo=typeof requestAnimationFrame==
"function";function Ms(e){var t=function(){clearTimeout(o),Uo&&cancelAnimationFrame(s),setTimeout(e)},o=setTimeout(t,35),
s=Uo&&requestAnimationFrame(t)}function Go(e){e!=1&&Bo==V.requestAnimationFrame||((Bo=V.requestAnimationFrame)||Ms)($s)}
function Ue(e){var t=e.__c;typeof t=="function"&&(e.__c=void 0,t())}function jt(e){e.__c=e.__()}function Ft(e,t){return!e||
e.length!=t.length||t.some(function(o,s){return!Bt(o,e[s])})}function Jo(e,t){return typeof t=="function"?t(e):t}var P=await(await fetch("settings.json")).json();P.nodes=P.nodes.map(e=>new URL("..",location.href).pathname.slice(0,-1)+
e);var Ee={on:!1},Es=/\/(Read|Get|GetTimeline|List(Timelines|Cursors|Recipients|Participants|Policies|Access))$/,de={get:()=>sessionStorage.
getItem("token")??"",set:e=>sessionStorage.setItem("token",e)},U=class extends Error{constructor(o,s,r=""){super(o);this.
status=s;this.reason=r}status;reason;get transient(){return this.status===0||this.status===429||this.status>=500&&this.status!==
501}};function Os(e=[]){let t=atob(e.find(({type:o})=>o==="google.rpc.ErrorInfo")?.value??"");return t[0]===`
`?t.slice(2,2+t.charCodeAt(1)):""}var Ls=15e3;async function he(e,t,o){let s=new Headers(t&&{"Content-Type":"application\
/json"});de.get()&&s.set("Authorization","Bearer "+de.get());let r,i;try{r=await fetch(e,{method:t?"POST":"GET",body:JSON.
stringify(t),headers:s,redirect:"error",signal:AbortSignal.any([o,AbortSignal.timeout(Ls)])}),i=await r.text()}catch{throw new U(
"the server does not answer",0)}if(r.ok)return i;r.status===401&&e.startsWith("/")&&dispatchEvent(new Event("refused"));
let a=r.headers.get("Content-Type")??"",c="";if(a.includes("json")){let{message:m,detail:u,details:d}=JSON.parse(i);c=Os(
d),i=m??u??i}else(a.includes("html")||!i.trim())&&(i=`a proxy answers ${e} with the HTTP status ${r.status}`);throw new U(
i.trim(),r.status,c)}var Dt=0,Yo=[];function Zo(e,t){Dt=P.nodes.indexOf(e),Yo=t}function Is(e){let t=P.nodes.map((o,s)=>(e+
1+s)%P.nodes.length);return t.find(o=>!Yo.includes(P.nodes[o]))??t[0]}async function Ht(e,t,o){let s=Dt;try{return JSON.
parse(await he(P.nodes[s]+e,t,o))}catch(r){throw r instanceof U&&r.transient&&!o.aborted&&(Dt=Is(s),dispatchEvent(new Event(
"failed"))),r}}async function _(e,t,o,s){let r="/tidemark.v1."+e;return Ee.on&&Es.test(e)&&(t={...t,consistency:{local:{}}}),
s===void 0?Ht(r,t,o):JSON.parse(await he(s+r,t,o))}var Oe=(...e)=>t=>{if(!(t instanceof U&&e.includes(t.status)))throw t};function F(e,t={}){let o=new URLSearchParams(Object.entries(t).filter(s=>!!s[1]));return`#/${e}${o.size?"?"+o:""}`}var B=(e,t)=>{
location.hash=F(e,t)};function Xo(){let[e,t]=S(location.hash);te(()=>{let r=()=>t(location.hash);return r(),addEventListener(
"hashchange",r),()=>removeEventListener("hashchange",r)},[]);let[,o,s]=/^#\/([^?]*)\??(.*)/.exec(e)??[];return{page:o||"\
overview",params:Object.fromEntries(new URLSearchParams(s))}}var qs=Symbol.for("pv"),Bs=0;function n(e,t,o,s,r,i){t||(t={});var a,c,m=t;if("ref"in m&&typeof e!="function")for(c in m={},t)c=="ref"?a=t[c]:m[c]=t[c];
var u={type:e,props:m,key:o,ref:a,__k:null,__:null,__b:0,__e:null,__c:null,constructor:qs,__v:--Bs,__i:-1,__u:0};return(r||
i)&&(u.__source=r,u.__self=i),$.vnode&&$.vnode(u),u}var q=50,C=e=>n("span",{class:`badge ${e.tone??""}`,children:e.children}),w=e=>n("p",{class:`note ${e.tone??""}`,role:e.
tone==="bad"?"alert":"status",children:e.children}),x=({of:e})=>e?n("time",{dateTime:e,title:e,children:[e.slice(0,19).replace(
"T"," ")," UTC"]}):n(p,{children:"\u2013"}),J=({id:e})=>n("a",{href:F("timeline",{id:e}),children:e}),oe=e=>n("a",{href:F(
"message",{timeline:e.timeline,seq:e.seq}),children:e.children??`#${e.seq}`}),y=e=>n("section",{"aria-label":e.title,children:[
n("div",{class:"row heading",children:[n("h2",{children:e.title}),n("div",{class:"row",children:e.tools})]}),e.children]}),
X=e=>n("button",{type:"button","aria-pressed":e.on,onClick:()=>e.set(!e.on),children:e.children}),Q=({of:e})=>n("dl",{children:Object.
entries(e).map(([t,o])=>o?n(p,{children:[n("dt",{children:t}),n("dd",{children:o})]},t):null)}),js=new Map([["ARCHIVE_UN\
AVAILABLE","Only archived messages are out of reach."],["ARCHIVE_DAMAGED","These messages were not trimmed, and the node\
s' own data is intact."]]);function k({of:{data:e,error:t},children:o}){let s=t instanceof U?t:void 0,r=js.get(s?.reason??
"");return n(p,{children:[t&&n(w,{tone:s?.status===403?"warn":"bad",children:[t.message,s?.transient&&". Trying again",e!==
void 0&&". What follows is the last answer",".",r&&n(p,{children:[" ",r," ",n("a",{href:F("archive"),children:"See the a\
rchive"})]})]}),e!==void 0?o(e):!t&&n("p",{class:"soft","aria-busy":"true",children:"Loading\u2026"})]})}function T({name:e,
rows:t,columns:o,empty:s="None.",id:r}){if(!t.length)return n("p",{class:"soft",children:s});let i=Object.entries(o);return n(
"div",{class:"scroll",role:"group","aria-label":e,tabIndex:0,children:n("table",{"aria-label":e,children:[n("thead",{children:n(
"tr",{children:i.map(([a])=>n("th",{scope:"col",children:a}))})}),n("tbody",{children:t.map((a,c)=>n("tr",{children:i.map(
([m,u])=>n("td",{"data-label":m,children:n("div",{children:u(a)})}))},r?.(a)??c))})]})})}function G(...e){let t=JSON.stringify(
e),[o,s]=S({key:t,tokens:[]}),r=o.key===t?o.tokens:[],i=a=>(a||r.length>0)&&n("div",{class:"row",children:[n("button",{disabled:!r.
length,onClick:()=>s({key:t,tokens:r.slice(0,-1)}),children:"Previous"}),n("button",{disabled:!a,onClick:()=>s({key:t,tokens:[
...r,a]}),children:"Next"}),n("span",{class:"soft",role:"status",children:["Page ",r.length+1]})]});return{token:r.at(-1)??
"",buttons:i}}var Ut=e=>Object.fromEntries(new FormData(e)),Gt=({fields:e,values:t={},readOnly:o})=>n(p,{children:Object.
entries(e).map(([s,{label:r,hint:i,options:a,...c}])=>n("label",{children:[r,a?n("select",{name:s,disabled:o,children:a.
map(m=>n("option",{selected:m===t[s],children:m}))}):n("input",{name:s,defaultValue:t[s],placeholder:i,required:c.required,
readOnly:o,type:c.type,autocomplete:"off",autocapitalize:"off",spellcheck:!1})]},s+t[s]))}),W=e=>n("form",{class:"row",onSubmit:t=>(t.
preventDefault(),e.send(Ut(t.currentTarget))),children:[n(Gt,{fields:e.fields,values:e.values}),n("button",{class:"prima\
ry",children:e.button})]});var ie=qo(null),ne=e=>le(ie).caller.verbs.includes(e);function M({verb:e,label:t,...o}){let{caller:s,ask:r}=le(ie);if(e&&
!s.verbs.includes(e))return null;let i=t&&`${t}: ${o.title}`,a=o.final?"final":void 0;return n("button",{class:a,"aria-l\
abel":i,onClick:()=>r(o),children:t??o.title})}function Fs(e){return e instanceof U&&e.transient&&e.reason!=="ARCHIVE_UN\
AVAILABLE"?`The outcome is unknown: ${e.message}. Look before you repeat it.`:`Failed: ${e.message}.`}function Qo({action:e,
closed:t}){let o=fe(null),[s]=S(()=>new AbortController),[r,i]=S(e.values??{}),[a,c]=S(),[m,u]=[a?.tone==="",a?.tone==="\
good"];Vo(()=>o.current.showModal(),[]),te(()=>()=>s.abort(),[]);async function d(h){if(h.preventDefault(),m||u)return;let f=l=>c(
{tone:"",text:`${l} Closing this does not undo what was sent.`});f("Waiting for the cluster.");try{c({tone:"good",text:await e.
run(s.signal,r,f)})}catch(l){c({tone:"bad",text:Fs(l)})}dispatchEvent(new Event("acted"))}return n("dialog",{ref:o,"aria\
-labelledby":"action","aria-describedby":"effect",onClose:t,children:n("form",{onSubmit:d,onInput:h=>i(Ut(h.currentTarget)),
children:[n("h2",{id:"action",children:e.title}),n("p",{id:"effect",children:e.effect}),n(Gt,{fields:e.fields??{},values:e.
values,readOnly:m||u}),n("h3",{children:"On the command line"}),n("pre",{children:e.command(r)}),n("div",{"aria-live":"p\
olite",children:a&&n(w,{tone:a.tone,children:a.text})}),n("div",{class:"row",children:[n("button",{type:"button",onClick:()=>o.
current.close(),children:a?"Close":"Cancel"}),e.run&&n("button",{class:e.final?"primary final":"primary","aria-disabled":m||
u,children:"Confirm"})]})]})})}var D=3e3;async function We(e,t){for(e&&await new Promise(o=>setTimeout(o,e));document.hidden;)await new Promise(o=>document.
addEventListener("visibilitychange",o,{once:!0,signal:t}));t.aborted&&await new Promise(()=>{})}function v(e,t=[],o=0){let s=JSON.
stringify(t),[r,i]=S({}),[a,c]=S(0);return te(()=>{let m=new AbortController,{signal:u}=m;addEventListener("acted",()=>c(
a+1),{signal:u});let d=r.key===s?r.data:void 0;return(async()=>{for(let h=0;;){await We(h,u);let f;if(await e(u,d).then(
l=>d=l,l=>f=l),u.aborted||(i({key:s,data:d,error:f}),h=f?f instanceof U&&f.transient?D:0:o,!h))return}})(),()=>m.abort()},
[s,o,a]),r.key===s?r:{}}var ze=class extends Error{constructor(o,s,r){super(s,r);this.reason=o}reason;name="DeviceError"};var en={};function Wt(e,t,o){if(e)return e;let s=globalThis.isSecureContext===!1?"This page is not in a secure context (https). ":
"";throw new ze("UNSUPPORTED",`${s}There is no ${t} here: ${o}`)}function Ds(e,t,o){if(e?.byteLength===t)return new Uint8Array(
e);throw new ze("INVALID_ARGUMENT",`${o} of setCryptography must return ${t} bytes`)}async function zt(e){if(en.sha256)return Ds(await en.sha256(e),32,"sha256");let t=globalThis.process?.getBuiltinModule?.(
"node:crypto");if(t?.hash)return t.hash("sha256",e,"buffer");let o=Wt(globalThis.crypto?.subtle,"crypto.subtle","pass sh\
a256 to setCryptography");return new Uint8Array(await o.digest("SHA-256",e))}var Hs;var _e=e=>(Hs??=new(Wt(globalThis.TextEncoder,"TextEncoder","add a polyfill"))).encode(e);function ge(e){let t="";for(let o of typeof e==
"string"?_e(e):e)t+=String.fromCharCode(o);return btoa(t)}function ht(e=""){let t=atob(e),o=new Uint8Array(t.length);for(let s=0;s<
o.length;s++)o[s]=t.charCodeAt(s);return o}function tn(e){return e.length/4*3-(e.endsWith("==")?2:e.endsWith("=")?1:0)}function Re(e){let[t="",o=""]=/\.(\d+)/.exec(e)??[];return BigInt(Date.parse(e.replace(t,"")))*1000000n+BigInt(o.padEnd(
9,"0").slice(0,9))}function _t(e,t){for(let o=0,s=Math.min(e.length,t.length);o<s;o++)if(e.charCodeAt(o)!==t.charCodeAt(o))return e.codePointAt(
o)-t.codePointAt(o);return e.length-t.length}var nn=e=>ge(e).replaceAll("+","-").replaceAll("/","_").replaceAll("=",""),Le=()=>nn(crypto.getRandomValues(new Uint8Array(
32))),Vt=async e=>new Uint8Array(await crypto.subtle.digest("SHA-256",_e(e))),sn={client_id:P.oidc_client_id,redirect_uri:location.
origin+location.pathname,...P.oidc_resource&&{resource:P.oidc_resource}};async function rn(e,t){let{origin:o}=new URL(e);
if(![location.href,P.oidc_issuer,...P.oidc_origins??[],...P.search_urls??[]].some(i=>new URL(i).origin===o))throw new Error(
`the provider has an endpoint at ${o}; add that to --oidc-origins`);let r=await fetch(e,t).catch(()=>{throw new Error(`${o}\
 does not answer, or does not allow requests from ${location.origin}`)});return r.json().catch(()=>{throw new Error(`${e}\
 answers with the HTTP status ${r.status}, and no JSON`)})}async function an(){let e=await rn(P.oidc_issuer.replace(/\/$/,
"")+"/.well-known/openid-configuration");if(e.issuer!==P.oidc_issuer)throw new Error(`the provider names another issuer \
than --oidc-issuer: ${e.issuer??"none"}`);if(!e.authorization_endpoint||!e.token_endpoint)throw new Error("the provider \
has no page for signing in; paste one of its tokens");return e}async function cn(){let e={state:Le(),verifier:Le(),hash:location.
hash};sessionStorage.setItem("attempt",JSON.stringify(e));let t=new URL((await an()).authorization_endpoint),o={...sn,response_type:"\
code",scope:P.oidc_scopes?.join(" ")??"openid",state:e.state,code_challenge:nn(await Vt(e.verifier)),code_challenge_method:"\
S256",...P.oidc_audience&&{audience:P.oidc_audience}};for(let[s,r]of Object.entries(o))t.searchParams.set(s,r);location.
assign(t)}var on=e=>new Error(`the provider says ${[e.error,e.error_description].filter(Boolean).join(": ")||"nothing"}`);
async function ln(){let e=new URLSearchParams(location.search);if(!e.has("state"))return;let t=JSON.parse(sessionStorage.
getItem("attempt")??"{}");if(sessionStorage.removeItem("attempt"),history.replaceState(null,"",location.pathname+(t.hash??
"")),e.get("state")!==t.state)throw new Error("this tab has not begun that sign-in");let o=e.get("code");if(!o)throw on(
Object.fromEntries(e));let s=new URLSearchParams({...sn,grant_type:"authorization_code",code:o});s.set("code_verifier",t.
verifier);let r=await rn((await an()).token_endpoint,{method:"POST",body:s}),i=P.oidc_token==="id"?r.id_token:r.access_token;
if(!i)throw on(r);if(i.split(".").length!==3&&!i.startsWith("tmk_"))throw new Error("the provider gives no JSON Web Toke\
n; set --oidc-audience or --oidc-resource, or --oidc-token id");de.set(i)}function dn(e,t){let o=new Map;for(let[,s,r="",i]of e.matchAll(/^(?:tidemark_)?(\w+)(?:\{(.*)\})? (\S+)$/gm)){if(!t.test(
s))continue;let a=Array.from(r.matchAll(/(\w+)="((?:[^"\\]|\\.)*)"/g),([,c,m])=>[c,m]);o.has(s)||o.set(s,[]),o.get(s).push(
{labels:Object.fromEntries(a),value:Number(i)})}return o}var Ve=e=>e.reduce((t,o)=>t+o,0),be=(e,t)=>e?.get(t)?.map(o=>o.
value)??[],Ke=(e,t)=>e?.has(t)?Ve(be(e,t)):NaN,Ne=({from:e,to:t},o)=>Math.max(0,Ve(be(t,o))-Ve(be(e,o)));function Je(e,t){
let o=new Map;for(let{from:s,to:r}of e)for(let[i,a]of[[r,1],[s,-1]])for(let{labels:c,value:m}of i.get(t+"_bucket")??[]){
let u=c.le==="+Inf"?1/0:Number(c.le);o.set(u,(o.get(u)??0)+a*m)}return gt(.99,[...o].sort(([s],[r])=>s-r))}function gt(e,t){
let o=e*(t.at(-1)?.[1]??0),[s,r]=[0,0];for(let[i,a]of o>0?t:[]){if(a>=o)return i===1/0?s:s+(i-s)*(o-r)/(a-r);[s,r]=[i,a]}
return NaN}var ye=e=>e.role==="MEMBER_ROLE_VOTER",Ye=5*6e4,Kt=5e3,mn=e=>"name of "+e;function Us(e){let t=e.filter(i=>!i.name),s=(K(
e)?.members??[]).filter(i=>!e.some(a=>a.name===i.node_id)),r=t.length===1&&s.length===1&&!s[0].reachable?s[0].node_id:void 0;
for(let i of t)i.name=r??/^https?:\/\/(\S+)/.exec(i.error)?.[1]??location.host}async function ae(e,t){let o=AbortSignal.
any([e,AbortSignal.timeout(Kt)]),s=await Promise.all(P.nodes.map(async a=>{try{let c=await _("ClusterService/Status",{},
o,a);sessionStorage.setItem(mn(a),c.node_id);let m=t&&dn(await he(a+"/metrics",void 0,o),t);return{path:a,name:c.node_id,
status:c,metrics:m}}catch(c){return{path:a,name:sessionStorage.getItem(mn(a))??"",error:c.message}}}));Us(s);let r=K(s),
i=s.filter(a=>!a.status).map(a=>a.path);return r&&Zo(s.find(a=>a.status===r).path,i),s}function K(e){let t=o=>2*Number(o.
term)+ +(o.role==="leader");return e.flatMap(o=>o.status??[]).sort((o,s)=>t(s)-t(o))[0]}function bt(e,t){let o=e.at(-1),
s=c=>c.nodes[t].status?.started_at,r=e.find(c=>c.nodes[t].metrics&&s(c)===s(o)),[i,a]=[r?.nodes[t].metrics,o.nodes[t].metrics];
return i&&a&&r!==o?[{from:i,to:a,seconds:(o.millis-r.millis)/1e3}]:[]}var re=({alert:e})=>n("a",{href:F("runbook",{alert:e}),"aria-label":`What to do about ${e}`,children:"What to do"}),yt=({
of:e})=>n(p,{children:e.split(/(\[[^\]]+\]\([^)]+\)|`[^`]+`|\*\*[^*]+\*\*)/).map((t,o)=>{if(o%2===0)return t;if(t[0]==="\
`")return n("code",{children:t.slice(1,-1)});if(t[0]==="*")return n("strong",{children:t.slice(2,-2)});let[s,r]=t.slice(
1,-1).split("](");if(r[0]==="#")return n("a",{href:F("runbook",{alert:r.slice(1)}),children:n(yt,{of:s})});let i=r.includes(
"://")?r:("docs/"+r).replace("docs/../","");return i.includes(s)?n("code",{children:i}):n(p,{children:[n(yt,{of:s})," ",
n("span",{class:"soft",children:["(",i,")"]})]})})}),un=({of:e})=>n(p,{children:e.trim().split(/\n{2,}/).map(t=>{if(/^(```|\|| {4})/.
test(t))return n("pre",{children:t.replace(/^```.*\n?/gm,"")});let[o,...s]=t.split(/^\d+\. /m);return n(p,{children:[o&&
n("p",{children:n(yt,{of:o})}),s.length>0&&n("ol",{class:"steps",children:s.map(r=>n("li",{children:n(yt,{of:r})}))})]})})});
function pn({params:{alert:e=""}}){return n(k,{of:v(t=>he("runbooks.md",void 0,t)),children:t=>{let[o,...s]=t.replace(/^# .*/,
"").split(/^## /m),r=s.map(a=>/(.*)\n([^]*)/.exec(a)),i=r.filter(([,a])=>a.toLowerCase()===e.toLowerCase());return n(p,{
children:[(i.length?i:r).map(([,a,c])=>n(y,{title:a,children:n(un,{of:c})})),n(y,{title:"For every alert",tools:n("a",{href:F(
"runbook"),children:"All runbooks"}),children:n(un,{of:o})})]})}})}function Gs({ended:e,readLocally:t}){let o=v(i=>ae(i),[],D).data,s=o&&K(o);if(te(()=>{s?.leader_id&&e()},[s]),!o||s?.leader_id)
return null;if(!s)return n(w,{tone:"bad",children:["No node answers. ",n(re,{alert:"TidemarkNodeDown"})]});let r=s.members.
filter(i=>!i.reachable).map(i=>i.node_id).join(", ");return n(w,{tone:"bad",children:["The cluster has no leader, so wri\
tes and up-to-date reads fail."," ",r&&`${s.node_id} does not reach ${r}. `,n(re,{alert:"TidemarkNoLeader"})," ",n("butt\
on",{onClick:t,children:["Read what ",s.node_id," has"]})]})}function fn({quiet:e}){let[t,o]=S(!1),[s,r]=S(Ee.on);te(()=>{
let a=()=>o(!0);return addEventListener("failed",a),()=>removeEventListener("failed",a)},[]);function i(a){Ee.on=a,r(a),
dispatchEvent(new Event("acted"))}return e?null:s?n(w,{tone:"warn",children:["Reads are local: they show what one node h\
as, and may lack acknowledged writes."," ",n("button",{onClick:()=>i(!1),children:"Read up to date"})]}):t?n(Gs,{ended:()=>o(
!1),readLocally:()=>i(!0)}):null}var Ws=new Intl.NumberFormat("en",{maximumSignificantDigits:3}),b=e=>BigInt(e).toLocaleString("en"),I=(e,t)=>`${b(e)} ${t}${Number(
e)===1?"":"s"}`,ve=e=>Number.isFinite(e)?Ws.format(e):"\u2013";function H(e){let[t,o]=[Number(e),0];for(;t>=1e3&&o<5;o++)
t/=1024;return Number.isFinite(t)?`${ve(t)} ${["B","KiB","MiB","GiB","TiB","PiB"][o]}`:"\u2013"}function E(e){let t=typeof e==
"number"?e:parseFloat(e??"");if(!Number.isFinite(t))return"\u2013";let s=[[86400,"d"],[3600,"h"],[60,"min"],[1,"s"]].find(
([r])=>Math.abs(t)>=r);return s?`${ve(t/s[0])} ${s[1]}`:`${ve(Math.round(t*1e5)/100)} ms`}var Jt={s:1,m:60,h:3600,d:86400,
w:7*86400,y:365*86400},Ie=e=>e.replace(/\s/g,"").replace(/^[\d.]+$/,"$&h");function Ze(e){let t=0;if(Ie(e).replace(/(\d*\.?\d+)([smhdwy])/g,
(s,r,i)=>(t+=Number(r)*Jt[i],"")))throw new Error(`${e} is not a number of hours, or a duration such as 30d`);return`${Math.
round(t*1e3)/1e3}s`}function Xe(e){if(!e)return"";let t=["d","h","m"].find(o=>parseFloat(e)%Jt[o]===0);return t?parseFloat(
e)/Jt[t]+t:e}var we=e=>Array.from(atob(e),t=>t.charCodeAt(0).toString(16).padStart(2,"0")).join("");function A(...e){let t=o=>/^[\w@%+=:,./-]+$/.
test(o)?o:`'${o.replaceAll("'","'\\''")}'`;return["tidemark",...e.filter(o=>typeof o=="string").map(t)].join(" ")}var hn=["reader","writer","moderator"],_n="PARTICIPANT_ROLE_",qe=e=>e.slice(_n.length).toLowerCase(),gn=e=>_n+e.toUpperCase(),
bn=(e,t)=>e!=="PARTICIPANT_ROLE_READER"||["read","tail","ack"].includes(t),yn=(e,t)=>!e.verbs.includes(t)&&!!e.participant_verbs?.
includes(t);function Be(e,t){return yn(e,t)?!!e.participant&&bn(e.participant.role,t):e.verbs.includes(t)}function vn(e,t,o,s){
if(!yn(e,o))return"";if(!e.participant)return`Only participants have ${o}, and ${t} is no participant of ${s}.`;let{role:r,
first_seq_id:i}=e.participant,a=bn(r,o)?`sees it from #${b(i)} on`:`that role lacks ${o}`;return`${t} is a ${qe(r)} in ${s}\
, and ${a}.`}var je="Participants need feature level 13, and the node that answers runs an older version",Qe=e=>e instanceof
U&&(e.status===501||/unknown field "(with_)?participants"/.test(e.message));function vt(e){throw Qe(e)?new Error(je):e}var Yt={Subject:e=>e.subject,Effect:e=>n(C,{tone:e.deny?"bad":"good",children:e.deny?"deny":"allow"}),Verbs:e=>e.verbs.join(
", "),Scope:e=>n(p,{children:[e.exact?`exactly ${e.scope}`:e.scope||"everywhere"," ",e.participants&&n(C,{children:"for \
participants"})]})};function zs(e,t,o,s){if(e.participants&&(!s||s.startsWith("_")))return!1;let r=e.scope.split("{sub}").
join(t);if(!e.deny&&r!==e.scope&&t.includes("/"))return!1;let i=!e.exact&&s.startsWith(r.endsWith("/")?r:r+"/");if(r&&r!==
s&&!i)return!1;let a=s==="_audit/admin"||s==="_audit/removals";return e.verbs.includes(o)&&(e.deny||!a)||o==="inspect"&&
e.deny&&e.verbs.includes("read")?!0:e.verbs.includes("admin")||a&&e.verbs.includes("audit")}async function Vs(e,t){let o=async(i,a)=>(await _(
"AccessService/ListAccess",{kind:i,owner:a,page_size:1e3},t)).records,s=(await o("ACCESS_KIND_ROLE_ASSIGNMENTS",e)).map(
i=>"role:"+i.role_assignment.role);return(await Promise.all([e,"role:everyone",...s].map(i=>o("ACCESS_KIND_GRANTS",i)))).
flat().map(i=>i.grant)}function Ks({principal:e,verb:t="read",timeline:o=""}){let[s,{caller:r}]=[ne("admin"),le(ie)],i=e??
r.principal,a=v(async c=>{let m=await _("AccessService/Can",{principal:e,timeline:o},c);return{can:Be(m,t),participation:vn(
m,i,t,o),grants:s&&!i.startsWith("_")?await Vs(i,c):void 0}},[e,t,o]);return n(k,{of:a,children:({can:c,participation:m,
grants:u})=>n(p,{children:[n(w,{tone:c?"good":"warn",children:[c?"Yes":"No",": ",i," ",c?"has":"lacks"," ",t," on ",o||"\
the cluster",". ",m]}),u?n(T,{name:"Reasons",rows:u.filter(d=>zs(d,i,t,o)),columns:Yt,empty:"No grant applies."}):n("p",
{class:"soft",children:"Only an admin sees the grants behind this."}),n("p",{class:"soft",children:"Everything is denied\
 unless a grant allows it. A grant that denies wins, even over admin."}),n("pre",{children:A("can",t,o||!1,e&&`--princip\
al=${e}`)})]})})}var wn=({params:e})=>n(y,{title:"Who may do what, and why",children:[n(W,{fields:{principal:{label:"Can\
 principal",hint:"you"},verb:{label:"do verb",hint:"read",required:!0},timeline:{label:"on timeline",hint:"the whole clu\
ster"}},values:e,button:"Ask",send:t=>B("access",t)}),e.verb&&n(Ks,{...e})]});async function kt(e,t){let{unconfirmed_members:o}=await _("AccessService/ChangeAccess",e,t).catch(vt);return o.length?`I\
t is in force, but not yet on ${o.join(", ")}.`:"It is in force on all members."}function wt(e){let{token:t,buttons:o}=G(),
s=v(r=>_("AccessService/ListAccess",{kind:e.kind,page_size:q,page_token:t},r),[t]);return n(y,{title:e.title,tools:e.tools,
children:[n(k,{of:s,children:({records:r})=>n(T,{name:e.title,rows:r.map(i=>i[e.field]),columns:e.columns})}),o(s.data?.
next_page_token)]})}var kn=e=>(e.verbs??"").split(/[\s,]+/).filter(Boolean),xn="only for participants",Sn=e=>e.holds===xn||
void 0,Js=n(M,{title:"Grant verbs",effect:"The subject is a principal, or role:NAME. For the whole cluster use the comma\
nd line.",fields:{subject:{label:"Subject",required:!0},verbs:{label:"Verbs",hint:"read,tail",required:!0},scope:{label:"\
Scope",hint:"conv/",required:!0},holds:{label:"Holds",options:["in the whole scope",xn]}},command:e=>A("grant",e.subject||
"SUBJECT",kn(e).join()||"VERBS",e.scope||"SCOPE",Sn(e)&&"--participants"),run:(e,t)=>kt({grant:{subject:t.subject,verbs:kn(
t),scope:t.scope,participants:Sn(t)}},e)}),Ys=e=>n(M,{label:"Revoke",title:`Revoke ${e.verbs.join(", ")} of ${e.subject}`,
effect:e.deny?"What other grants allow is then allowed again.":"Streams that depend on it end.",command:()=>A("revoke",e.
subject,e.verbs.join(),e.scope||"--everywhere",e.exact&&"--exact",e.deny&&"--deny",e.participants&&"--participants"),run:t=>kt(
{revoke:e},t)}),Zs=n(M,{title:"Create a key",effect:"This page makes the key, and shows it once. The cluster gets only i\
ts hash.",fields:{name:{label:"Name",required:!0},principal:{label:"Principal",required:!0},hours:{label:"Lifetime in ho\
urs",hint:"2160, or 90d",required:!0}},command:e=>A("key","create",e.name||"NAME",`--principal=${e.principal||"PRINCIPAL"}`,
`--lifetime=${Ie(e.hours||"DURATION")}`),run:async(e,{name:t,principal:o,hours:s})=>{if(!isSecureContext)throw new Error(
"the browser computes hashes only with https, or on localhost");let[r,i]=["tmk_"+Le(),Ze(s)],a={name:t,principal:o,lifetime:i,
hash:ge(await Vt(r))};return`${await kt({create_key:a},e)} The key is ${r}`}}),Xs=({params:e})=>n(p,{children:[n(wn,{params:e}),
ne("admin")?n(p,{children:[n(wt,{title:"Grants",kind:"ACCESS_KIND_GRANTS",field:"grant",tools:Js,columns:{...Yt,Actions:Ys}}),
n(wt,{title:"Keys",kind:"ACCESS_KIND_KEYS",field:"key",tools:Zs,columns:{Name:t=>t.name,Principal:t=>t.principal,Issued:t=>n(
x,{of:t.issued_at}),Expires:t=>t.expires_at?n(x,{of:t.expires_at}):"never",Actions:({name:t})=>n(M,{label:"Revoke",title:`\
Revoke the key ${t}`,effect:"It stops working, and its streams end.",command:()=>A("key","revoke",t),run:o=>kt({revoke_key:t},
o)})}}),n("div",{class:"columns",children:[n(wt,{title:"Roles",kind:"ACCESS_KIND_ROLE_ASSIGNMENTS",field:"role_assignmen\
t",columns:{Principal:t=>t.principal,Role:t=>t.role}}),n(wt,{title:"Revoked credentials",kind:"ACCESS_KIND_REVOCATIONS",
field:"revocation",columns:{Principal:t=>t.principal,"Issued up to":t=>n(x,{of:t.not_before})}})]})]}):n("p",{class:"sof\
t",children:"The lists of keys and grants need the verb admin."})]}),Tn=({params:e})=>le(ie).caller.method!=="anonymous"?
n(Xs,{params:e}):n(y,{title:"You have not signed in",children:[n("p",{children:["Keys and grants need a cluster with cer\
tificates, and a principal. See ",n("code",{children:"docs/security.md"}),"."]}),n("div",{children:n("button",{onClick:()=>dispatchEvent(
new Event("refused")),children:"Sign in"})})]});async function Qs(e){let t=AbortSignal.any([e,AbortSignal.timeout(Kt)]),o=await Promise.allSettled(P.nodes.map(a=>_("Arc\
hiveService/GetArchiveStatus",{},t,a))),s=o.flatMap(a=>a.status==="fulfilled"?[a.value]:[]),r=o.flatMap(a=>a.status==="r\
ejected"?[a.reason]:[]),i=s.find(({node:a})=>a?.leader)??s[0];if(!i&&r[0].status===501)throw new U("the nodes are too ol\
d for an archive",501);if(!i)throw r[0];return{status:i,nodes:s.flatMap(({node:a})=>a??[]),errors:r.map(({message:a})=>a)}}
var An=e=>e.runs!=="0"||e.garbage_objects!=="0"||e.policies>0;function Cn({garbage_since:e},t){return(Date.parse(t.cluster_time??
"")-Date.parse(e??""))/1e3>parseFloat(t.node?.grace??"")+3600}function er({status:e,nodes:t}){let o=[];for(let{node_id:s,
configured:r,failing_since:i,failure:a,damaged_reads:c}of t)if(!r&&An(e)?o.push([`${s} was started without --archive.`,"\
TidemarkArchiveFails"]):i&&o.push([`The archive fails for ${s}${a&&": "+a}.`,"TidemarkArchiveFails"]),c!=="0"){let m=I(c,
"read");o.push([`Since its start, ${s} has met a lost or damaged object in ${m}.`,"TidemarkArchiveDamaged"])}return e.owners.
some(s=>Cn(s,e))&&o.push(["Garbage is overdue. It may hold text that was removed.","TidemarkArchiveGarbageOverdue"]),o}function tr({
status:e,nodes:t,errors:o}){let s=er({status:e,nodes:t,errors:o}),r=new Set(t.map(i=>i.location).filter(Boolean));return n(
p,{children:[s.map(([i,a])=>n(w,{tone:"bad",children:[i," ",n(re,{alert:a})]})),r.size>1&&n(w,{tone:"warn",children:"The\
 nodes have different locations. They must lead to one place."}),o.map(i=>n(w,{tone:"warn",children:["A node is missing \
here: ",i,"."]})),n(y,{title:"Contents",children:n(Q,{of:{Location:r.size>0&&n("code",{children:[...r].join(", ")}),Entries:b(
e.entries),Objects:`${b(e.runs)}, with ${H(e.stored_bytes)}`,Garbage:I(e.garbage_objects,"object"),"Policies that archiv\
e":n("a",{href:F("policies"),children:e.policies||"none"}),"Timelines that wait":e.node?.leader&&b(e.node.waiting_timelines)}})})]})}
var or={Node:e=>n(p,{children:[e.node_id," ",e.leader&&n(C,{children:"leader"})]}),Archive:e=>e.configured?e.failing_since?
n(p,{children:[n(C,{tone:"bad",children:"fails"})," since ",n(x,{of:e.failing_since})]}):n(C,{tone:"good",children:"no f\
ailure"}):n(C,{tone:"warn",children:"none"}),Grace:e=>e.configured&&E(e.grace),Cache:e=>H(e.cache_bytes),"Runs archived":e=>b(
e.archived_runs),"Runs thawed":e=>b(e.thawed_runs),Requests:e=>`${b(e.requests)}, ${b(e.failed_requests)} failed`},nr=({
id:e})=>n(M,{final:!0,verb:"admin",label:"Adopt",title:`Adopt ${e}`,effect:`This says that the cluster is gone for good.\
 This one then deletes those of its objects that it does not
      need itself. Never do it on a copy beside the live cluster.`,command:()=>A("archive","adopt",e),run:t=>_("ArchiveS\
ervice/AdoptArchive",{owner:e},t).then(()=>"It is adopted.")}),sr=({status:e})=>n(y,{title:"Owners of objects",children:[
n("p",{class:"soft",children:"After a restore or a recovery, no object of the former cluster is deleted until it is adop\
ted."}),n(T,{name:"Owners",rows:e.owners,id:t=>t.id,empty:"No object was written yet.",columns:{Cluster:t=>n("code",{children:t.
id}),State:t=>t.own?"this cluster":t.adopted_at?n(p,{children:["adopted ",n(x,{of:t.adopted_at})]}):n(p,{children:[n(C,{
tone:"warn",children:"not adopted"})," ",n(nr,{...t})]}),"Oldest garbage":t=>n(x,{of:t.garbage_since}),"Deletion due":t=>n(
p,{children:[n(x,{of:t.deletion_due_at})," ",Cn(t,e)&&n(C,{tone:"bad",children:"overdue"})]})}})]}),rr=`tidemark archive\
 verify
tidemark archive thaw PREFIX
tidemark archive collect`,Pn=()=>n(k,{of:v(Qs,[],D),children:e=>!An(e.status)&&!e.nodes.some(t=>t.configured)?n(w,{children:[
"This cluster has no archive. To keep old messages in an object store, start all nodes with ",n("code",{children:"--arch\
ive"}),", and set a ",n("a",{href:F("policies"),children:"policy"})," that archives."]}):n(p,{children:[n(tr,{...e}),n(y,
{title:"Nodes",children:[n(T,{name:"Nodes",rows:e.nodes,id:t=>t.node_id,columns:or}),n("small",{class:"soft",children:"T\
he counts begin at each node's start."})]}),n(sr,{status:e.status}),n(y,{title:"Long jobs",children:[n("p",{children:"Th\
e command line reads all objects, brings messages back, and looks for orphans."}),n("pre",{children:rr})]})]})});var et=class{#e;constructor(t){this.#e=Array.from(t,o=>o.charCodeAt(0))}raw(t){for(let o of t)this.#e.push(o);return this}fixed(t,o){
let s=atob(t??"");for(let r=0;r<o;r++)this.#e.push(s.charCodeAt(r)||0);return this}u32(t){return this.#e.push(t>>>24,t>>>
16,t>>>8,t),this}u64(t=0n){let o=BigInt(t);return this.u32(Number(BigInt.asUintN(32,o>>32n))).u32(Number(BigInt.asUintN(
32,o)))}text(t=""){let o=_e(t);return this.u32(o.length).raw(o)}async hash(t){return ge((await zt(new Uint8Array(this.#e))).
subarray(0,t))}},Rn=e=>new et(`tidemark timeline 1
`).raw(_e(e)).hash(16);async function ir(e){if(e.revision)return e.revision.original_content_hash??"";let t=Object.entries(e.attributes??{}).sort(
([s],[r])=>_t(s,r)),o=new et(`tidemark content 1
`).text(e.sender).text(e.type).u32(t.length);for(let[s,r]of t)o.text(s).text(r);return e.client_time?o.raw([1]).u64(Re(e.
client_time)):o.raw([0]),o.raw(await zt(ht(e.payload))).hash(32)}async function ar(e,t){let{source:o,revises:s}=t;if(!o&&
s?.compacted)return t.digest??"";let r=new et(`tidemark ${o?"reference":s?"revision":"message"} 1
`);return r.fixed(e,16).u64(t.seq_id).u64(t.server_time?Re(t.server_time):1n<<63n).text(t.message_id),o?r.text(o.timeline).
u64(o.seq_id).fixed(o.digest,16):s?r.text(t.sender).u64(s.seq_id).u64(s.revision).fixed(s.content_hash,32):r.fixed(await ir(
t),32).raw([0]),r.hash(16)}async function Nn(e,t){let o=await ar(e,t).catch(()=>"");return!!o&&o===t.digest}var Zt=2e3,cr="which was trimmed or deleted, or edited after this inbox had left";function ke(e){let{data:t}=v(s=>_("Acc\
essService/Can",{timeline:e.timeline},s),[e.timeline]),o=t?Be(t,e.verb):Ee.on;return e.on||o?n(X,{on:e.on,set:e.set,children:"\
Show payloads"}):t?n("span",{class:"soft",children:["Payloads need the verb ",e.verb,"."]}):null}function tt(e){try{return new TextDecoder(
"utf-8",{fatal:!0}).decode(ht(e))}catch{return}}function lr({of:e}){let[t,o]=[tt(e),H(tn(e))],s=i=>i.length>Zt?`${i.slice(
0,Zt)}\u2026 (${o})`:i;if(t!==void 0)return n("div",{class:"payload",children:s(t)});let r=we(e.slice(0,2*Zt));return n(
"details",{children:[n("summary",{children:["Binary, ",o]}),n("pre",{children:s(r.replace(/.{8}/g,"$& "))})]})}var St=e=>Object.
entries(e).map(([t,o])=>`${t}=${o}`).join(`
`);function dr({of:{timeline:e,source:t,revision:o,revises:s,silent:r}}){let i=s?.compacted?"compacted":s?.superseded?"s\
uperseded":s?.gone&&"trimmed";return n(p,{children:[t&&n("div",{children:t.gone?`From ${t.timeline} #${t.seq_id}, ${cr}`:
n(p,{children:["From ",n(oe,{timeline:t.timeline,seq:t.seq_id,children:[t.timeline," #",t.seq_id]})]})}),s&&!s.compacted&&
n("div",{children:[s.redacted?"Redacts ":"Edits ",n(oe,{timeline:t?.timeline??e,seq:s.seq_id})]}),r&&n(C,{children:"sile\
nt"}),i&&n(C,{children:i}),o&&n(C,{tone:"warn",children:o.redacted?"redacted":`revision ${o.revision}`})]})}var mr=({source:e,
revision:t,revises:o})=>e?.gone||t?.redacted||o?.redacted||o?.superseded||o?.gone,$e=({of:e,shown:t})=>n(p,{children:[n(
dr,{of:e}),t?n(p,{children:[n(lr,{of:e.payload}),n("div",{class:"payload soft",children:St(e.attributes)})]}):!mr(e)&&n(
"div",{class:"soft",children:"masked"})]});var xt="_audit/admin",Tt=async(e,t,o)=>await _("TimelineService/Read",{timeline:xt,limit:t,...e?{before_seq_id:e}:{newest:!0}},
o).catch(Oe(404))??null,Xt=n("p",{class:"soft",children:"There is no audit trail. Only a cluster with certificates keeps\
 one."});function Qt(e){let[t,o]=[tt(e.payload)??"",`: ${e.attributes.outcome}`];return t.endsWith(o)?t.slice(0,-o.length):
t}var ot={SeqId:e=>e.seq_id,Time:e=>n(x,{of:e.server_time}),Who:e=>n(p,{children:[e.sender,n("br",{}),n("small",{class:"\
soft",children:[e.attributes.how," ",e.attributes.from]})]}),Act:e=>e.type,Outcome:({attributes:{outcome:e}})=>n(C,{tone:e===
"done"?"good":e==="begun"?"":"warn",children:e}),Detail:Qt};async function $n(e,t){if(!isSecureContext)throw new Error("\
Not verified: the browser computes hashes only with https, or on localhost");for(let o of t.messages){if(o.revision||o.revises||
o.source||!await Nn(e,o))throw new Error(`The digest chain is broken at #${o.seq_id}`);e=o.digest}return e}function ur(){
let[e,t]=S(""),o=v(async s=>{let r=(await _("TimelineService/GetTimeline",{timeline:xt},s)).timeline,i=r.first_seq_id===
"1"?await Rn(xt):r.trimmed_digest;for(let a=Number(r.first_seq_id),c=Number(r.last_seq_id);a<=c;){let m=Math.min(1e3,c-a+
1),u=await _("TimelineService/Read",{timeline:xt,from_seq_id:String(a),limit:m},s);i=await $n(i,u),a+=u.messages.length||
m,t(`Verified up to ${b(a-1)} of ${b(c)}.`),await We(a<=c?500:0,s)}if(i!==r.digest)throw new Error("The digest chain doe\
s not end at the head");return r});return n(p,{children:[!o.data&&!o.error&&n("p",{class:"soft",children:e}),n(k,{of:o,children:s=>n(
w,{tone:"good",children:["The whole chain is intact, from #",s.first_seq_id," to #",s.last_seq_id,". It ends with ",n("c\
ode",{children:we(s.digest)}),". Keep that elsewhere: whoever rewrites all disks can rewrite the chain."]})})]})}function Mn(){
let[e,t]=S(0),{token:o,buttons:s}=G(),r=v(async a=>{let c=await Tt(o,q,a);return c?{...c,broken:await $n(c.previous_digest,
c).then(()=>"",m=>m.message)}:null},[o]),i=r.data&&n("button",{onClick:()=>t(e+1),children:"Verify the whole trail"});return n(
y,{title:"Administrative acts",tools:i,children:[e>0&&n(ur,{},e),n(k,{of:r,children:a=>a?n(p,{children:[a.broken?n(w,{tone:"\
bad",children:[a.broken,"."]}):n(w,{tone:"good",children:"This browser has verified the digests of the entries on this p\
age."}),n(T,{name:"Acts",rows:a.messages.toReversed(),columns:ot})]}):Xt}),s(r.data?.has_more?r.data.first_seq_id:void 0)]})}var En=500,pr=`tidemark backup full.tmb
tidemark backup --after full.tmb increment.tmb
tidemark backup verify full.tmb increment.tmb`,At="rpc_backup_restore_point_timestamp_seconds";function me(e){let[,t,o,s,
r]=/^(.*?)(?:, up to index (\d+), (\d+) bytes, (?:complete as of (\S+)|may be stale))?$/s.exec(Qt(e));return{kind:t,index:o,
size:s,complete:r,stale:!!o&&!r}}async function eo(e){let t;for(let[o,s]=["",0];s<En;s+=100){let r=await Tt(o,100,e);for(let i of r?.
messages.toReversed()??[]){if(i.type==="backup"&&i.attributes.outcome==="done"&&!me(i).stale){let{complete:a}=me(i);return a?
{point:Date.parse(a)}:{noneSince:Date.parse(i.server_time)}}t=Date.parse(i.server_time)}if(!r?.has_more)break;o=r.first_seq_id}
return{noneSince:t}}function to(e,t={}){let o=e.flatMap(a=>be(a.metrics,At)),s=Math.max(t.point??0,...o.map(a=>1e3*a));if(s)
return{point:s};let i=o.length>0&&o.length===K(e)?.members.length?Math.max(...e.map(({status:a})=>Date.parse(a?.started_at??
""))):NaN;return{noneSince:t.noneSince??(i||void 0)}}var oo=({point:e,noneSince:t},o)=>(Date.parse(K(o)?.cluster_time??"")-
(e??t??NaN))/1e3;function no({of:e,nodes:t}){let o=r=>n(x,{of:new Date(r).toISOString()}),s=oo(e,t);return e.point?n(p,{
children:[o(e.point),s>=0&&`, ${E(Math.round(s)||1)} ago`]}):n(p,{children:["not known",e.noneSince&&n(p,{children:["; n\
o complete backup since ",o(e.noneSince)]})]})}function fr(){let e=ne("audit"),t=v(async s=>e?eo(s):{}),o=v(s=>ae(s,RegExp(
At)));return n(k,{of:o,children:s=>{let r=to(s,t.data);return n(w,{tone:r.point?"":"warn",children:[n("strong",{children:[
"Restore point: ",n(no,{of:r,nodes:s}),"."]})," A restore brings back every write that was acknowledged before that mome\
nt, if the files were kept: the cluster knows only that it has sent them."]})}})}function hr(e){let t=[],o=r=>[r.attributes.
node,r.attributes.from,r.sender,me(r).kind].join(),s=new Set;for(let r of e.filter(i=>i.type==="backup"||i.type==="resto\
re").reverse()){if(r.attributes.outcome!=="begun")s.add(o(r));else if(s.delete(o(r)))continue;t.push(r)}return t}var _r={
Time:ot.Time,Who:ot.Who,Act:e=>n(p,{children:[e.type,n("br",{}),n("small",{class:"soft",children:me(e).kind})]}),Outcome:ot.
Outcome,Node:e=>e.attributes.node,"Log index":e=>me(e).index&&b(me(e).index),Size:e=>me(e).size&&H(me(e).size),"Complete\
 as of":e=>{let{complete:t,stale:o}=me(e);return o?n(C,{tone:"warn",children:"may be stale"}):t&&n(x,{of:t})}};function On(){
let{token:e,buttons:t}=G(),o=v(s=>Tt(e,En,s),[e]);return n(p,{children:[n(fr,{}),n(y,{title:"Backups and restores",children:[
n(k,{of:o,children:s=>s?n(p,{children:[n("p",{class:"soft",children:["From #",s.first_seq_id," to #",s.last_seq_id," of \
the audit trail."]}),n(T,{name:"Backups",columns:_r,empty:"None in this part of the trail.",rows:hr(s.messages)})]}):Xt}),
t(o.data?.has_more?o.data.first_seq_id:void 0)]}),n(y,{title:"Take one",children:[n("p",{children:["A backup has every m\
essage, so only the command line takes one. See ",n("code",{children:"tidemark backup --help"}),"."]}),n("pre",{children:pr})]})]})}var ro=({user:e})=>n("a",{href:F("conversations",{user:e}),children:e});function Ln(e){let{token:t,buttons:o}=G(e),s=v(async r=>{
try{let i={...e,page_size:q,page_token:t};return await _("TimelineService/ListParticipants",i,r).catch(Oe(404))??{participants:[],
next_page_token:""}}catch(i){if(Qe(i))return null;throw i}},[e,t]);return{page:s,buttons:o(s.data?.next_page_token)}}var In={
Role:e=>qe(e.role),"Sees from":e=>`#${b(e.first_seq_id)}`,Joined:e=>n(x,{of:e.joined_at})};async function qn(e,t){let{conversation:o}=await _(
"TimelineService/SetParticipants",e,t).catch(vt);return o?`It is done. ${e.timeline} has ${I(o.count,"participant")}.`:"\
It is done."}var so="all messages";function Bn(e,t,o,s){return{fields:{...t,role:{label:"Role",options:hn},sees:{label:"\
Sees",options:[o,so]}},values:s,command:({user:r=s.user,role:i,sees:a})=>A("participants",e,`--add=${r||"USER"}`,`--role\
=${i}`,a===so&&"--history=all"),run(r,{user:i=s.user,role:a,sees:c}){let m=c===so?"1":"0";return qn({timeline:e,add:[{user:i,
role:gn(a),first_seq_id:m}]},r)}}}var gr=({timeline:e})=>n(M,{title:"Add a participant",effect:"The user gets what the g\
rants for participants allow. History that it is given stays until it is removed.",...Bn(e,{user:{label:"User",required:!0}},
"new messages",{role:"writer"})}),br=({timeline:e,user:t,role:o})=>n("div",{class:"row",children:[n(M,{label:"Change",title:`\
Change the participant ${t}`,effect:"A participant keeps the history that it has. If the user has left meanwhile, this a\
dds it again.",...Bn(e,{},"the same messages",{user:t,role:qe(o)})}),n(M,{label:"Remove",title:`Remove the participant ${t}`,
final:!0,effect:"Its subscriptions end, its read marks are deleted, and nothing that is written afterwards reaches it.",
command:()=>A("participants",e,`--remove=${t}`),run:s=>qn({timeline:e,remove:[t]},s)})]}),yr=({of:e})=>n(Q,{of:{Count:`${I(
e.count,"participant")}, in version ${e.version}`,"Fan-out":e.fan_out?"to the inbox of each participant":"off: participa\
nts read the timeline itself","Read marks":e.private_read_marks?"private":"shown to all participants"}});function jn({timeline:e}){
let{page:t,buttons:o}=Ln({timeline:e}),s=v(i=>_("AccessService/Can",{timeline:e},i),[e]).data,r=!!t.data&&!!s?.verbs.includes(
"recipients");return n(y,{title:"Participants",tools:r&&n(gr,{timeline:e}),children:[n(k,{of:t,children:i=>i?n(p,{children:[
i.conversation&&i.conversation.version!=="0"&&n(yr,{of:i.conversation}),n(T,{name:"Participants",rows:i.participants,id:a=>a.
user,empty:"Nobody.",columns:{User:a=>n(ro,{user:a.user}),...In,...r&&{Actions:br}}})]}):n(w,{children:[je,"."]})}),o]})}
function vr({user:e}){let{page:t,buttons:o}=Ln({user:e});return n(y,{title:`Conversations of ${e}`,children:[n(k,{of:t,children:s=>s?
n(T,{name:"Conversations",rows:s.participants,empty:"None that you may see.",columns:{Timeline:r=>n(J,{id:r.timeline}),...In}}):
n(w,{children:[je,"."]})}),o,n("pre",{children:A("participants",`--user=${e}`)})]})}var Fn=({params:{user:e}})=>n(p,{children:[
n(W,{fields:{user:{label:"User",required:!0}},values:{user:e},button:"List",send:t=>B("conversations",t)}),e?n(vr,{user:e}):
n("p",{class:"soft",children:"Name a user to see where it is a participant."})]});var wr=({role:e,first_seq_id:t})=>e==="PARTICIPANT_ROLE_UNSPECIFIED"?"was removed":`is a ${qe(e)}, and sees from #${b(t)}`;
function kr({timeline:e,appended:t,participant:o,gone_seq_id:s,trimmed_first_seq_id:r,deleted_last_seq_id:i}){return o?n(
p,{children:[n(ro,{user:o.user})," ",wr(o)]}):t?n(p,{children:["appended ",n(oe,{timeline:e,seq:t.seq_id})]}):s?`appende\
d #${s}, which is gone`:r?`trimmed before #${r}`:`deleted up to #${i}`}async function io(e,t,o){try{let s={...e,with_participants:!t||
void 0};return{...await Ht("/v1/changes",s,o),old:t}}catch(s){if(t||!Qe(s))throw s;return io(e,!0,o)}}async function Sr(e,t,o){
let s=o&&!o.more?{position:o.position}:{now:!0},r=await io({...e,...s},!!o?.old,t);return{changes:[...r.changes.toReversed(),
...o?.changes??[]].slice(0,q),position:r.position,more:"position"in s&&!r.caught_up,old:r.old}}async function xr(e,t,o){
let s=await io({...e,position:t||void 0},!1,o),[r,i]=[s.changes.slice(0,q),s.changes.length>q],a=i?r.at(-1).position:s.position;
return{changes:r,position:a,more:i||!s.caught_up,old:s.old}}function Dn({params:{prefix:e}}){let[[t,o],[s,r]]=[S(!0),S(!1)],
{token:i,buttons:a}=G(e,t),c={prefix:e,without_content:!s},m=v((d,h)=>t?Sr(c,d,h):xr(c,i,d),[c,t,i],t?D:0);return n(p,{children:[
n(W,{fields:{prefix:{label:"Prefix"}},values:{prefix:e},button:"List",send:d=>B("changes",d)}),n(y,{title:t?"From now on\
, newest first":"From the oldest that is kept",tools:n(p,{children:[n(X,{on:t,set:o,children:"Live"}),n(ke,{verb:"change\
s",timeline:e,on:s,set:r})]}),children:[n(k,{of:m,children:({changes:d,more:h,old:f})=>n(p,{children:[f&&n(w,{children:[
je,"."]}),t&&h&&n(w,{tone:"warn",children:"Changes come faster than this page takes them. It skips some."}),n(T,{name:"C\
hanges",rows:d,id:l=>l.position,empty:"No change yet.",columns:{Timeline:l=>n(J,{id:l.timeline}),Change:kr,Time:l=>l.appended&&
n(x,{of:l.appended.server_time}),Sender:l=>l.appended?.sender,Content:l=>l.appended&&n($e,{of:l.appended,shown:s})}})]})}),
!t&&a(m.data?.more?m.data.position:void 0)]})]})}var Fe=e=>Number(e.uptime_millis);function Tr(e,t){let[o,s]=[(Fe(t)-Fe(e))/1e3,[...t.bucket_seconds,1/0]],r=(i,a)=>Math.
max(0,Number(a)-Number(i));return t.stages.map(({stage:i,messages:a,buckets:c},m)=>{let u=e.stages[m];return{gateway:t.gateway,
stage:i,messages:a,seconds:o,rate:r(u.messages,a)/o,buckets:s.map((d,h)=>[d,r(u.buckets[h],c[h])])}})}function Ar(e){let t=fe(
[]);return t.current=e.map(o=>[...(t.current.find(s=>s[0].gateway===o.gateway)??[]).filter(s=>Fe(s)<Fe(o)&&Fe(s)>Fe(o)-Ye),
o]),t.current.flatMap(o=>Tr(o[0],o.at(-1)))}function Hn({of:e}){let t=Ar(e.figures),o=r=>e.figures.find(i=>i.gateway===r),
s=r=>r===void 0?"\u2013":b(r);return n(p,{children:[n(y,{title:"Gateways",children:n(T,{name:"Gateways",rows:e.gateways,
empty:"No gateway is attached.",columns:{Gateway:r=>r,State:r=>e.silent_gateways.includes(r)?n(C,{tone:"bad",children:"s\
ilent"}):n(C,{tone:"good",children:"answers"}),Sessions:r=>s(o(r)?.sessions),Slow:r=>s(o(r)?.slow_sessions),Up:r=>E(Number(
o(r)?.uptime_millis)/1e3)}})}),t.length>0&&n(y,{title:"Delivery",children:[n(T,{name:"Delivery",rows:t,columns:{Gateway:r=>r.
gateway,Stage:r=>r.stage,"Since its start":r=>b(r.messages),"A second":r=>ve(r.rate),p50:r=>E(gt(.5,r.buckets)),p99:r=>E(
gt(.99,r.buckets)),Over:r=>E(r.seconds||NaN)}}),n("small",{class:"soft",children:"A message counts for each session. Tim\
es run from its append. Rates and times are of all sessions, since you opened this page, and five minutes at most."})]})]})}var Ct=e=>`${e.user}#${e.device}`;function Cr({of:e}){let t=v(async o=>{let{sessions:s}=await _("SessionService/ListSess\
ions",{user:e.user,limit:1e3},o),r=s.find(i=>i.device===e.device)?.subscriptions??[];return Promise.all(r.map(async i=>{
let a=await _("TimelineService/GetTimeline",{timeline:i.timeline,without_content:!0},o).catch(Oe(403,404));return{...i,head:a?.
timeline.last_seq_id}}))},[Ct(e)]);return n(y,{title:`Position of ${Ct(e)}`,children:n(k,{of:t,children:o=>n(T,{name:"Po\
sitions",rows:o,empty:"It follows no timeline.",columns:{Timeline:s=>n(J,{id:s.timeline}),"Pushed up to":s=>b(s.last_seq_id),
Head:s=>s.head?b(s.head):"empty, or not yours to see",Behind:s=>s.head&&b(BigInt(s.head)-BigInt(s.last_seq_id))}})})})}var Pr=({
of:{user:e,device:t}})=>n(M,{verb:"admin",label:"Close",title:`Close the session of ${e}#${t}`,effect:"The device loses \
nothing, and may connect again. To keep it out, revoke its credentials.",command:()=>A("session","close",e,t),run:async o=>(await _(
"SessionService/CloseSession",{user:e,device:t},o)).found?"Its gateway was told to close it.":"The leader knows no such \
session."});function Un({params:e}){let{user:t,timeline:o}=e,[[s,r],[i,a]]=[S(!1),S()],{token:c,buttons:m}=G(t,o,s),u={user:t,
timelines:o?[o]:[],slow_only:s,limit:q,with_figures:!0,...JSON.parse(c||"{}")},d=v(l=>_("SessionService/ListSessions",u,
l),[u],D),h=d.data?.truncated?d.data.sessions.at(-1):void 0,f=fe(void 0);return f.current=d.data??f.current,n(p,{children:[
f.current&&n(Hn,{of:f.current}),i&&n(Cr,{of:i}),n(y,{title:"Sessions",tools:n(X,{on:s,set:r,children:"Slow ones only"}),
children:[n(W,{fields:{user:{label:"User"},timeline:{label:"Follows timeline"}},values:e,button:"List",send:l=>B("device\
s",l)}),n(k,{of:d,children:({sessions:l})=>n(T,{name:"Sessions",rows:l,id:Ct,columns:{User:g=>g.user,Device:g=>g.device,
Gateway:g=>`${g.gateway}, by ${g.transport}`,App:g=>g.app_version,Age:g=>E(Number(g.age_millis)/1e3),Unsent:g=>n(p,{children:[
H(g.unsent_bytes)," ",g.slow&&n(C,{tone:"warn",children:"slow"})]}),Actions:g=>n("div",{class:"row",children:[n("button",
{"aria-label":`Position of ${Ct(g)}`,onClick:()=>a(g),children:"Position"}),n(Pr,{of:g})]})}})}),m(h&&JSON.stringify({after_user:h.
user,after_device:h.device}))]})]})}var Se=e=>e.at(-1).nodes,Z=e=>t=>Se(t).filter(o=>e(s=>Ke(o.metrics,s),o)).map(o=>o.name),nt=e=>t=>Se(t).filter((o,s)=>bt(
t,s).some(e)).map(o=>o.name),Gn=e=>t=>Se(t).filter((o,s)=>e(t.map(r=>r.nodes[s]))).map(o=>o.name),Wn=e=>Se(e).some(({status:t})=>t?.
leader_id),ao=e=>1-e("disk_free_bytes")/e("disk_size_bytes"),Rr=e=>Se(e).flatMap(t=>t.status?.members??[]).filter(t=>!t.
reachable).map(t=>t.node_id),Nr=e=>t=>(K(Se(t))?.members??[]).filter(e).map(o=>o.node_id),$r=[["TidemarkNodeDown","criti\
cal","A node does not answer.",Z((e,t)=>!t.status)],["TidemarkMemberUnreachable","critical","A member is not reached by \
another one.",Rr],["TidemarkNoLeader","critical","The cluster has no leader, and takes no writes.",e=>K(Se(e))&&!Wn(e)?[
"cluster"]:[]],["TidemarkStandstill","critical","A node has work, and makes no progress.",Gn(e=>e.some(t=>be(t.metrics,"\
raft_standstill_seconds").some(o=>o>5)))],["TidemarkDiskAlmostFull","critical","A disk is more than 90 % full, or close \
to the reserve of its node.",Z(e=>ao(e)>.9||e("disk_free_bytes")<4*e("disk_reserve_bytes"))],["TidemarkNodeRestarts","wa\
rning","A node ends and starts again and again.",Gn(e=>new Set(e.flatMap(t=>t.status?.started_at??[])).size-1>2)],["Tide\
markLeaderChanges","warning","The leader changes again and again.",nt(e=>Ne(e,"raft_leader_changes_total")>12)],["Tidema\
rkFollowerLags","warning","A node is more than ten seconds behind the leader.",e=>Wn(e)?Z(t=>t("raft_staleness_seconds")>
10)(e):[]],["TidemarkFsyncSlow","warning","One in a hundred syncs of the log takes more than 100 ms.",nt(e=>Je([e],"raft\
_log_append_seconds")>.1)],["TidemarkDiskFilling","warning","A disk is more than 80 % full.",Z(e=>ao(e)>.8&&ao(e)<=.9)],
["TidemarkCertificateExpires","warning","The certificate of a node expires within 14 days.",Z(e=>e("tls_expiry_timestamp\
_seconds")-Date.now()/1e3<14*86400)],["TidemarkKeysUnusable","warning","A node cannot use its new TLS files, or read the\
 keys for tokens.",Z(e=>e("tls_files_broken")===1||e("auth_token_keys_broken")===1)],["TidemarkInsecure","warning","Anyb\
ody who reaches a node can read and delete everything.",Z(e=>e("insecure")===1)],["TidemarkCallsRefused","warning","A no\
de refuses calls because too much is in flight.",nt(e=>Ne(e,"rpc_calls_refused_total")/e.seconds>.1)],["TidemarkClocksAp\
art","warning","The clock of a member is more than 500 ms off.",Nr(e=>Math.abs(parseFloat(e.clock_offset??""))-parseFloat(
e.clock_error??"")>.5)],["TidemarkRetentionHeldBack","warning","Nothing is deleted by age, because the clocks disagree.",
Z(e=>e("raft_clock_agreed")===0&&e("raft_is_leader")===1)],["TidemarkSnapshotInstallsRepeat","warning","A node needs one\
 snapshot after the other.",nt(e=>Ne(e,"raft_snapshots_installed_total")>2.5)],["TidemarkErasureOverdue","warning","Remo\
ved text is not erased from a server's files in time.",Z(e=>e("erasure_pending_seconds")>e("erasure_deadline_seconds"))],
["TidemarkCacheTooSmall","warning","A cache of the store is too small.",e=>Se(e).flatMap(t=>(t.metrics?.get("store_memor\
y_short")??[]).filter(o=>o.value>.5).map(o=>`${t.name} (${o.labels.flag})`))],["TidemarkArchiveFails","warning","A node \
cannot use the archive.",Z(e=>e("archive_failing_seconds")>0)],["TidemarkArchiveDamaged","critical","An object of the ar\
chive is lost or damaged.",nt(e=>Ne(e,"archive_damaged_reads_total")>0)],["TidemarkArchiveGarbageOverdue","warning","Rem\
oved text is not deleted from the archive in time.",Z((e,{metrics:t})=>be(t,"archive_garbage_age_seconds").some(o=>o>e("\
archive_grace_seconds")+3600))],["TidemarkArchiveIncomplete","critical","The object store lacks objects of the archive.",
Z(e=>e("archive_missing_objects")>0)],["TidemarkArchiveComparisonOverdue","warning","The archive was not compared with i\
ts index in time.",Z(e=>e("archive_comparison_age_seconds")>e("archive_comparison_interval_seconds")+21600)],["TidemarkA\
rchiveUnclaimed","warning","A restored or recovered cluster only reads the archive.",Z(e=>e("archive_unclaimed")>0)],["T\
idemarkBackupTooOld","warning","No node has delivered a backup for 26 hours.",(e,t)=>t>26*3600?["cluster"]:[]]],Mr=3600,
Er=[["TidemarkHookStopped","critical","No server works for a hook.",e=>e.status==="stopped"||e.status==="silent"],["Tide\
markHookLags","critical","A hook is more than five minutes behind.",e=>e.lag>300],["TidemarkHookGap","critical","A hook \
has missed changes, and its backend must catch up by itself.",e=>e.gapAge<Mr],["TidemarkHookFails","warning","A hook can\
not deliver its events.",e=>e.status==="failing"],["TidemarkHookRefused","warning","The endpoint of a hook has refused e\
vents for good.",e=>e.refused>0]],zn=["TidemarkNotScraped","TidemarkNodesDiffer","TidemarkComparisonTooOld","TidemarkSer\
verDown","TidemarkNoGateway","TidemarkGatewayDetached","TidemarkGatewayRefuses","TidemarkBeforeAppendFails","TidemarkArr\
ivalDrops","TidemarkArchiveBacklog"],co=(...e)=>Er.map(([t,o,s,r])=>({name:t,severity:o,summary:s,about:e.filter(r).map(
i=>i.name)})).filter(t=>t.about.length),Vn=(e,...t)=>$r.map(([o,s,r,i])=>({name:o,severity:s,summary:r,about:[...new Set(
i(...t))]})).filter(o=>o.about.length).concat(co(...e)).sort((o,s)=>o.severity.localeCompare(s.severity));var Me="hooks/",se=e=>typeof e=="string"?e:"",Kn=e=>Number.isSafeInteger(e)?Number(e):0,Pt=e=>Object(e);function Jn({attributes:e}){
try{return Pt(JSON.parse(e.state??""))}catch{return{}}}function Or(e,t){let o=Jn(e),s=c=>(t-Date.parse(se(c)))/1e3,r=s(o.
reported_at),i=!(r<=Number(o.lease_seconds)),a=Math.max(0,...Object.values(Pt(o.streams)).map(c=>Number(Pt(c).lag_seconds)||
0));return{name:e.timeline.slice(Me.length),status:o.stopped?"stopped":i?"silent":o.failing?"failing":"active",server:se(
o.server),endpoint:se(o.endpoint),prefix:se(o.prefix),events:Array.isArray(o.events)?o.events.map(se):[],reportedAt:se(o.
reported_at),lag:o.stopped||i?a+Math.max(0,r):a,lastError:se(o.last_error),lastErrorAt:se(o.last_error_at),blocked:(Array.
isArray(o.blocked)?o.blocked:[]).map(Pt).map(c=>({id:se(c.id),type:se(c.type),timeline:se(c.timeline),held:c.held===!0})),
refused:Kn(o.refused),gaps:Kn(o.gaps),lastGapAt:se(o.last_gap_at),gapAge:s(o.last_gap_at)}}var Lr=e=>!e.timeline.includes(
"/",Me.length)&&"reported_at"in Jn(e);async function Rt(e){let t={prefix:Me,page_size:1e3,without_content:!0},{timelines:o,
next_page_token:s}=await _("TimelineService/ListTimelines",t,e),[r,i]=[o.filter(Lr),!!s];if(!r.length)return{hooks:[],more:i};
let a=performance.now(),{cluster_time:c}=await _("ClusterService/Status",{},e),m=(Date.parse(c??"")||Date.now())-(performance.
now()-a);return{hooks:r.map(u=>Or(u,m)),more:i}}var Ir={active:"good",failing:"bad",stopped:"warn",silent:"bad"},Yn=e=>`${Me}${e.name}/refused`,qr=e=>({title:"Send them\
 again",effect:"The hook's server posts the refused events again, after newer ones of their timelines. Those that the en\
dpoint still refuses are kept.",command:()=>A("hooks","resend",e.name),async run(t){let o={timeline:Yn(e),without_content:!0},
s={resend:(await _("TimelineService/GetTimeline",o,t)).timeline.last_seq_id};return await _("TimelineService/UpdateTimel\
ine",{timeline:Me+e.name,set:s},t),`The server of ${e.name} is asked to send them.`}});function Br({hook:e}){let[t,o]=S(
!1),[s,r]=[Me+e.name,Yn(e)],i=v(d=>_("AccessService/Can",{timeline:s},d)).data,a={timeline:r,newest:!0,limit:q,without_content:!t},
c=v(d=>_("TimelineService/Read",a,d),[t],D),m=n("span",{class:"soft",children:"masked"}),u=n(p,{children:[n(ke,{verb:"re\
ad",timeline:r,on:t,set:o}),i&&Be(i,"recipients")&&n(M,{...qr(e)})]});return n(y,{title:"Refused events",tools:u,children:[
n(k,{of:c,children:({messages:d})=>n(T,{name:"Refused events",rows:d.toReversed(),id:h=>h.seq_id,columns:{Refused:h=>n(x,
{of:h.server_time}),Type:h=>h.type,Answer:h=>t?n("div",{class:"payload",children:h.attributes.answer}):m,Event:h=>t?n("c\
ode",{class:"payload",children:tt(h.payload)}):m}})}),e.refused>q&&n("p",{class:"soft",children:["The older ones are in ",
n(J,{id:r}),"."]})]})}function jr({hook:e}){return n(p,{children:[n(y,{title:`The hook ${e.name}`,children:[co(e).map(t=>n(
w,{tone:t.severity==="critical"?"bad":"warn",children:[t.summary," ",n(re,{alert:t.name})]})),e.blocked.map(t=>n(w,{tone:"\
warn",children:["The endpoint keeps failing on an event of the type ",t.type,t.timeline&&n(p,{children:[" in ",n(J,{id:t.
timeline})]}),".",t.held?" Only its timeline waits.":" Its whole stream waits."," To give it up, run ",n("code",{children:A(
"hooks","skip",e.name,t.id)}),"."]})),n(Q,{of:{Endpoint:e.endpoint,Events:e.events.join(", "),Timelines:e.prefix?`beginn\
ing with ${e.prefix}`:"all",Server:e.server,"Last report":n(x,{of:e.reportedAt}),Gaps:e.gaps>0&&n(p,{children:[b(e.gaps),
", the last at ",n(x,{of:e.lastGapAt})]})}})]}),e.refused>0&&n(Br,{hook:e})]})}function Fr({hooks:e}){return n(T,{name:"\
Hooks",rows:e,id:t=>t.name,empty:"No hook that you may see has run.",columns:{Hook:t=>n("a",{href:F("hooks",{name:t.name}),
children:t.name}),State:t=>n(C,{tone:Ir[t.status],children:t.status}),Lag:t=>E(t.lag),Refused:t=>t.refused?n(C,{tone:"wa\
rn",children:I(t.refused,"event")}):"none","Last error":t=>t.lastError?n(p,{children:[n("div",{class:"payload",children:t.
lastError}),n("small",{class:"soft",children:n(x,{of:t.lastErrorAt})})]}):"none"}})}function Zn({params:{name:e}}){return n(
k,{of:v(Rt,[],D),children:({hooks:t,more:o})=>{let s=e?t.find(r=>r.name===e):t[0];return n(p,{children:[n(y,{title:"All \
hooks",children:[n(Fr,{hooks:t}),o&&n(w,{tone:"warn",children:["There may be more: see ",n("code",{children:A("hooks","s\
tatus")}),"."]}),n("small",{class:"soft",children:"The lag is the age of the oldest change that the endpoint may lack. T\
he last error stays after a recovery. A hook is silent if no server has reported within its lease."})]}),s&&n(jr,{hook:s},
s.name),e&&!s&&n(w,{tone:"warn",children:["There is no hook ",e," that you may see."]})]})}})}var Dr=65536,Hr=16384;async function Xn(e,t){let o=Le(),s=(i,a=e,c=t)=>Promise.all(a.map(m=>_("ClusterService/Audit",{audit_id:o,
...i},c,m.path)));async function r(i){await s({arm:i}),await s({advance:i},e.slice(0,1));let[a,c,m,u]=["",Dr,0,0];for(;;){
let d=await s({part:{after_key:a,max_records:c}}),h=d[0];if(d.every(f=>f.digest===h.digest&&f.records===h.records&&f.more===
h.more)){if([a,m,u]=[h.last_key,m+Number(h.records),u+Number(h.bytes)],!h.more)break}else if(c>1)c/=2;else{let f=d.map((l,g)=>`${e[g].
name} has ${l.last_is||"nothing"}`);throw new Error(`the nodes differ: ${f.join("; ")}. See the runbook TidemarkNodesDif\
fer`)}}return`No difference: ${I(e.length,"node")} with the same ${I(m,"record")} (${H(u)}) at log index ${b(i)}.`}try{for(let i=256;;i*=
4){let a=(await s({end:!0})).map(c=>Number(c.applied_index));try{return await r(String(Math.max(...a)+i))}catch(c){if(!(c instanceof
U)||![400,409].includes(c.status)||i>=Hr)throw c}}}finally{await s({end:!0},e,new AbortController().signal).catch(()=>{})}}var Ur={id:{label:"Id of the new node",required:!0},dir:{label:"Its empty data directory",required:!0},client:{label:"Cl\
ient address",required:!0},raft:{label:"Raft address",required:!0},http:{label:"HTTP address",required:!0}},Qn=e=>e.replace(
/:\d*$/,"");function Gr({raft_address:e},t){let o=r=>`${Qn(e)}:${Number(e.split(":").at(-1))+r}`,s=t.length+1;for(;t.some(
r=>r.node_id===`n${s}`);)s++;return{id:`n${s}`,dir:"/var/lib/tidemark/data",client:o(-1),raft:e,http:o(1)}}function Wr(e,t,o,s){
let[r,i]=[s.id??"",t.filter(m=>m.reachable).map(m=>m.client_address)],a=new Set([s.client,s.http].map((m="")=>`--host=${Qn(
m).replace(/[[\]]/g,"")}`)),c=[`--tls-cert=certs/node-${r}.crt`,`--tls-key=certs/node-${r}.key`,"--tls-ca=certs/ca.crt",
"--tls-crl=certs/ca.crl"];return[A("member","remove",e.node_id),"# Then you run, with the other settings of your nodes:",
...o?[A("cert","node",r,...a)]:[],A("serve",`--node-id=${r}`,`--data-dir=${s.dir}`,`--listen=${s.client}`,`--raft-listen\
=${s.raft}`,`--http-listen=${s.http}`,...o?c:[],`--join=${i}`)].join(`
`)}async function zr(e,t,o){for(;;await We(D,t)){let s=K(await ae(t))?.members??[],r=s.find(i=>i.node_id===e);if(r?.reachable&&
ye(r))return`${e} has joined, has caught up, and votes. The members are ${s.map(i=>i.node_id).join(", ")}.`;o(s.length?r?
r.reachable?`${e} has joined, and catches up. Its lag is ${b(r.lag)}.`:`${e} has joined, but the members do not reach it\
 at ${r.raft_address}.`:`Start ${e} now. Waiting for it to join.`:"No node answers.")}}function es({member:e,members:t}){
let[o,s]=[e.node_id,le(ie).caller.method!=="anonymous"];return n(M,{final:!0,label:"Replace",title:`Replace ${o}`,fields:Ur,
values:Gr(e,t),effect:`This removes ${o} for good: its data directory can never come back. If it is only stopped, start \
it
        instead. You then start the new node, and this dialog watches it until it votes.`,command:r=>Wr(e,t,s,r),run:async(r,{
id:i},a)=>{if(t.some(c=>c.node_id===i&&c!==e))throw new Error(`${i} is a member already`);return await _("ClusterService\
/RemoveMember",{node_id:o},r),`${o} is removed. ${await zr(i,r,c=>a(`${o} is removed. ${c}`))}`}})}var lo={Member:e=>n("strong",{children:e.node_id}),Role:e=>e.leader?"leader":ye(e)?"voter":"non-voter",State:e=>e.reachable?
e.stalled?n(C,{tone:"bad",children:"stalled"}):e.drained?n(C,{tone:"warn",children:"drained"}):n(C,{tone:"good",children:"\
reachable"}):n(C,{tone:"bad",children:"unreachable"}),Applied:e=>e.reachable&&b(e.applied_index),Lag:e=>e.reachable&&b(e.
lag),Clock:e=>e.reachable&&e.clock_error&&`${E(e.clock_offset)} \xB1 ${E(e.clock_error)}`},mo=({of:e})=>n(p,{children:e.
members.filter(t=>!t.reachable).map(t=>{let o=(Date.parse(e.cluster_time??"")-Date.parse(t.last_heard_at??""))/1e3;return n(
w,{tone:"warn",children:[t.last_heard_at?n(p,{children:[t.node_id," was last heard at ",n(x,{of:t.last_heard_at}),", ",E(
Math.round(o))," ago."]}):`${e.node_id} does not know when ${t.node_id} was last up.`,t.unreachable_reason&&` ${e.node_id}\
 reports: ${t.unreachable_reason}.`," ","If it is only stopped or rebooting, start it: it catches up by itself. Replace \
it only if its disk is lost. ",n(re,{alert:"TidemarkMemberUnreachable"})]})})}),Vr=async(e,t)=>`${(await _("ClusterServi\
ce/TransferLeadership",{node_id:e},t)).leader_id} leads now.`;async function Kr(e,t){let{members:o}=await _("ClusterServ\
ice/RemoveMember",{node_id:e},t);return`${e} is removed. The members are ${o.map(s=>s.node_id).join(", ")}.`}async function Jr(e,t,o){
let{streams:s}=await _("ClusterService/Drain",{node_id:e},o,t.path);return`${e} is drained, and has sent ${I(s,"stream")}\
 to other nodes. You can stop it now.`}function Yr({member:e,members:t,node:o}){let s=e.node_id,r=o?"":" This page does \
not reach it.";return n("div",{class:"row",children:[!ye(e)&&n(M,{label:"Promote",title:`Promote ${s}`,effect:"It gets a\
 vote. It must have caught up.",command:()=>A("member","promote",s),run:i=>_("ClusterService/PromoteMember",{node_id:s},
i).then(()=>`${s} votes now.`)}),ye(e)&&e.reachable&&!e.leader&&!e.drained&&n(M,{label:"Hand over",title:`Make ${s} the \
leader`,effect:"Writes pause for a moment.",command:()=>A("leader","transfer",s),run:i=>Vr(s,i)}),e.reachable&&!e.drained&&
n(M,{label:"Drain",title:`Prepare ${s} for a stop`,command:()=>A("member","drain",s),effect:"It gives up leadership, is \
not ready, and sends its clients away. It keeps its vote."+r,run:o&&(i=>Jr(s,o,i))}),e.drained&&n(M,{label:"Resume",title:`\
Let ${s} serve again`,command:()=>A("member","resume",s),effect:"It is ready again, and takes clients."+r,run:o&&(i=>_("\
ClusterService/Drain",{node_id:s,resume:!0},i,o.path).then(()=>`${s} serves again.`))}),e.reachable&&n(M,{label:"Snapsho\
t",title:`Take a snapshot of ${s}`,effect:"It makes its state durable, and shortens its log."+r,command:()=>A("snapshot",
"--endpoints",e.client_address),run:o&&(async i=>{let{index:a}=await _("ClusterService/TakeSnapshot",{},i,o.path);return`${s}\
 has a snapshot at log index ${b(a)}.`})}),!e.reachable&&ye(e)&&n(es,{member:e,members:t}),n(M,{final:!0,label:"Remove",
title:`Remove ${s} for good`,effect:"Its data directory can never come back.",command:()=>A("member","remove",s),run:i=>Kr(
s,i)})]})}var Zr=()=>n(M,{verb:"member",title:"Add a member",effect:"It gets no vote yet. A node that is started with --\
join needs none of this.",fields:{id:{label:"Node id",required:!0},raft:{label:"Raft address",required:!0}},command:e=>A(
"member","add",e.id||"NODE-ID",e.raft||"HOST:PORT"),run:(e,t)=>_("ClusterService/AddMember",{node_id:t.id,raft_address:t.
raft},e).then(()=>`${t.id} is a member without a vote. Promote it when it has caught up.`)});function Xr({members:e,nodes:t}){
let o=e.filter((s,r)=>!t[r]).map(s=>s.node_id).join(", ");return n(M,{verb:"audit",title:"Compare all members",command:()=>A(
"audit","--state"),effect:o?`This page does not reach ${o}. Use the command, or tidemark console with all nodes.`:"Each \
member reads all its data at one log index. Clients can write meanwhile.",run:o?void 0:s=>Xn(t,s)})}function ts(){let e=ne(
"member");return n(k,{of:v(t=>ae(t),[],D),children:t=>{let o=K(t);if(!o)return n(w,{tone:"bad",children:["No node answer\
s: ",t[0].error,". Trying again."]});let{members:s}=o,r=c=>t.find(m=>m.status?.node_id===c.node_id),i=s.filter(ye),a=i.filter(
c=>c.reachable).length-(Math.floor(i.length/2)+1);return n(p,{children:[n(w,{tone:a>0?"good":a?"bad":"warn",children:a>0?
`The cluster survives the loss of ${a} of its ${i.length} voters.`:a?"A majority of the voters is not reachable.":"The n\
ext loss of a voter stops all writes."}),n(y,{title:"Configuration",tools:n(p,{children:[n(Zr,{}),n(Xr,{members:s,nodes:s.
map(r)})]}),children:[n(T,{name:"Members",rows:s,id:c=>c.node_id,columns:{...lo,Raft:c=>c.raft_address,...e&&{Actions:c=>n(
Yr,{member:c,members:s,node:r(c)})}}}),n(mo,{of:o}),!e&&n("p",{class:"soft",children:"Changing members needs the verb me\
mber."})]})]})}})}function De(e){let t=Number(e.has)?Number(e.has)<Number(e.of??0)?"partly":"reached":"";return n("li",{class:t,children:[
n("h3",{children:e.name}),n("strong",{children:e.figure??b(e.has)+(e.of===void 0?"":` of ${b(e.of)}`)}),n("ul",{children:e.
children})]})}function Qr({of:e}){let[t,o]=[e.message,ne("audit")],s=r=>e.cursors.filter(i=>!r||BigInt(i.read_seq_id)>=BigInt(
t.seq_id)).map(i=>n("li",{children:i.reader}));return n("ol",{class:"way",children:[n(De,{name:"Log entry",has:1,figure:e.
log_index==="0"?"not known":b(e.log_index),children:n("li",{children:"committed"})}),n(De,{name:"Replicas",has:e.replicas.
filter(r=>r.has_message).length,of:e.replicas.length,children:e.replicas.map(r=>n("li",{children:[r.node_id," ",n(C,{tone:r.
has_message?"good":r.reachable?"warn":"bad",children:r.has_message?"has it":r.reachable?"behind":"unreachable"})]}))}),n(
De,{name:"Inboxes",has:e.inbox_count,children:e.inboxes.map(({inbox:r,seq_id:i,gone:a})=>n("li",{children:a?`${r}, trimm\
ed`:n(oe,{timeline:r,seq:i,children:[r," #",i]})}))}),n(De,{name:"Pushed to",has:e.pushed_to.length,figure:o?void 0:"not\
 known",children:[e.pushed_to.map(r=>n("li",{children:[r.user,"#",r.device," ",n("span",{class:"soft",children:["at ",r.
gateway]})]})),n("li",{class:"soft",children:o?"of the sessions that are open":"needs the verb audit"})]}),n(De,{name:"S\
tored by",has:e.delivered_count,of:e.cursor_count,children:s(!1)}),n(De,{name:"Read by",has:e.read_count,of:e.cursor_count,
children:s(!0)})]})}function ei({of:{timeline:e,seq_id:t}}){return n(k,{of:v(o=>_("TimelineService/Get",{timeline:e,seq_id:t},
o)),children:({message:o})=>n(p,{children:[n($e,{of:o,shown:!0}),n("small",{children:["Digest ",n("code",{children:we(o.
digest)})]})]})})}function ti({of:{log_index:e,message:t}}){let[o,s]=[Date.parse(t.server_time),n("code",{children:["tid\
emark.log_index=",e]})],r=P.trace_url.replaceAll("{log_index}",e).replaceAll("{from}",String(o-6e4)).replaceAll("{to}",String(
o+6e4));return n(p,{children:["If it was traced: ",r?n("a",{href:r,target:"_blank",rel:"noreferrer",children:s}):s]})}function oi({
timeline:e,seq:t,id:o}){let[[s,r],[i,a]]=[S(!1),S(0)],c=v(m=>_("TimelineService/Explain",{timeline:e,seq_id:t,message_id:o,
max_items:q,without_content:!0},m),[i]);return n(k,{of:c,children:m=>{let u=m.message,d=u.revision&&u.revision.seq_id!==
"0"?u.revision:void 0;return n(p,{children:[n(y,{title:"Its way",tools:n("button",{onClick:()=>a(i+1),children:"Ask agai\
n"}),children:[n(Qr,{of:m}),m.truncated&&n(w,{children:["All are counted, but at most ",q," inboxes and readers are name\
d."]}),n("small",{class:"soft",children:"Stored and read go by the cursors of this timeline. An inbox has its own."})]}),
n(y,{title:"The message",tools:n(ke,{verb:"read",timeline:e,on:s,set:r}),children:n(Q,{of:{Timeline:n(J,{id:u.timeline}),
SeqId:u.seq_id,"Message id":u.message_id,Sender:u.sender,Type:u.type,Content:s?n(ei,{of:u}):n($e,{of:u,shown:!1}),"Clien\
t time":u.client_time&&n(x,{of:u.client_time}),"Server time":n(x,{of:u.server_time}),"Last revision":d&&n(p,{children:[n(
oe,{timeline:u.source?.timeline??u.timeline,seq:d.seq_id}),", ",n(x,{of:d.time})]}),Trace:m.log_index!=="0"&&n(ti,{of:m}),
Command:n("code",{children:A("explain",u.timeline,"--seq",u.seq_id)})}})})]})}})}var os=({params:e})=>n(p,{children:[n(W,
{fields:{timeline:{label:"Timeline",required:!0},seq:{label:"SeqId"},id:{label:"or message id"}},values:e,button:"Explai\
n",send:t=>B("message",t)}),e.timeline?n(oi,{...e},JSON.stringify(e)):n("p",{class:"soft",children:"Name a message to se\
e its way from the log to the devices."})]});var ni=new RegExp(`^(${["insecure","disk_.*","tls_.*","auth_token_keys_broken","rpc_(messages_appended|calls_refused)_to\
tal","raft_(commit|log_append)_seconds_bucket","raft_(staleness|standstill)_seconds","raft_(is_leader|clock_agreed)","ra\
ft_(leader_changes|snapshots_installed)_total","erasure_.*","store_memory_short",At,"archive_(failing|garbage_age|grace)\
_seconds","archive_damaged_reads_total"].join("|")})$`);async function si(e,t=[]){let o=await ae(e,ni),s=performance.now();
return[...t.filter(r=>r.millis>s-Ye),{millis:s,nodes:o}]}var ri=(e,t)=>e.length?Ve(e.map(o=>Ne(o,t)/o.seconds)):NaN,ii=({
nodes:e})=>Math.max(...(K(e)?.members??[]).filter(t=>t.reachable).map(t=>Number(t.lag))),ai=[["Appends a second",e=>ri(e,
"rpc_messages_appended_total"),ve],["Commit, p99",e=>Je(e,"raft_commit_seconds"),E],["Fsync, p99",e=>Je(e,"raft_log_appe\
nd_seconds"),E],["Largest lag, entries",(e,t)=>ii(t),ve]];function ci(e){let[t,[o,s]]=[e.points[0][0],e.points.at(-1)],r=Math.
max(...e.points.map(([,c])=>c).filter(Number.isFinite)),i=Math.max(o-t,10*D),a=e.points.map(([c,m],u)=>{let d=e.points[u-
1],h=d&&Number.isFinite(d[1])&&c-d[0]<5*D,f=`${100-100*(o-c)/i} ${100-100*m/(r||1)}`;return Number.isFinite(m)?`${h?"L":
"M"}${f}h0`:""});return n("figure",{class:"tile",children:[n("figcaption",{children:e.name}),n("strong",{children:e.format(
s)}),n("svg",{viewBox:"0 0 100 100",preserveAspectRatio:"none","aria-hidden":"true",children:n("path",{d:a.join("")})}),
n("small",{class:"soft",children:Number.isFinite(r)?`peak ${e.format(r)} in ${E(Math.ceil((o-t+1)/1e3))}`:"nothing measu\
red yet"})]})}function li({history:e}){let t=e.map(({nodes:o},s)=>o.flatMap((r,i)=>bt(e.slice(Math.max(0,s-1),s+1),i)));
return n("div",{class:"tiles",children:ai.map(([o,s,r])=>n(ci,{name:o,format:r,points:e.map((i,a)=>[i.millis,s(t[a],i)])}))})}
function di({alerts:e,backups:t}){return n(y,{title:"Alerts that would fire",tools:n("a",{href:F("runbook"),children:"Al\
l runbooks"}),children:[n("div",{"aria-live":"polite",children:n(T,{name:"Alerts",rows:e,id:o=>o.name,empty:"None.",columns:{
Severity:o=>n(C,{tone:o.severity==="critical"?"bad":"warn",children:o.severity}),Alert:o=>n(p,{children:[n("strong",{children:o.
name}),n("br",{}),o.summary]}),About:o=>o.name==="TidemarkBackupTooOld"?n(p,{children:["Restore point: ",t]}):o.about.join(
", "),Runbook:o=>n(re,{alert:o.name})}})}),n("small",{class:"soft",children:["Only Prometheus can judge ",zn.join(", "),
"."]})]})}function mi({status:e,error:t}){return e?[e.not_serving_reason,e.sparing_reason,e.retention_held_reason,...e.warnings].
filter(Boolean):[t]}var uo=(e,t)=>n(p,{children:[e,n("br",{}),n("small",{class:"soft",children:t})]});function ui({nodes:e}){
let t=K(e),o=s=>r=>{let i=e.find(({status:a})=>a?.node_id===r.node_id);return i&&s(i.status,i)};return n(y,{title:"Membe\
rs",children:[n(T,{name:"Members",rows:t?.members??[],id:s=>s.node_id,empty:"Not known.",columns:{...lo,Log:o(s=>uo(`${b(
s.first_log_index)} to ${b(s.last_log_index)}`,s.snapshot_index==="0"?"no snapshot":`snapshot at ${b(s.snapshot_index)}`)),
Data:o((s,{metrics:r})=>uo(H(s.disk_used_bytes),`${H(s.disk_free_bytes)} of ${H(Ke(r,"disk_size_bytes"))} free`)),Certificate:o(
(s,{metrics:r})=>{let i=Ke(r,"tls_expiry_timestamp_seconds")-Date.now()/1e3;return Number.isNaN(i)?"none":i<0?"expired":
`${E(i)} left`}),Version:s=>s.reachable&&uo(s.version,o(r=>n("span",{title:r.started_at,children:["up ",E(Math.round((Date.
parse(r.cluster_time??"")-Date.parse(r.started_at??""))/1e3))]}))(s))}}),t&&n(mo,{of:t}),e.flatMap(s=>mi(s).map(r=>n(w,{
tone:"warn",children:[s.name,": ",r]})))]})}function ns(){let e=ne("audit"),t=v(async s=>e?eo(s):{},[],Ye).data,o=v(Rt,[],
5*D).data?.hooks??[];return n(k,{of:v(si,[],D),children:s=>{let{nodes:r}=s.at(-1),i=to(r,t),[a,c]=[K(r),Vn(o,s,oo(i,r))],
m=n(no,{of:i,nodes:r});return n(p,{children:[n(w,{tone:a?.leader_id?c.length?"warn":"good":"bad",children:[a?a.leader_id?
`${a.leader_id} leads, in term ${a.term}.`:"The cluster has no leader.":"No node answers.",c.length>0&&` ${I(c.length,"a\
lert")} would fire.`]}),n(di,{alerts:c,backups:m}),n(li,{history:s}),a&&a.members.length>P.nodes.length&&n("p",{class:"s\
oft",children:["Charts, disks and certificates are those of ",r.map(u=>u.name).join(", ")," only, and only a leader meas\
ures commits. ",n("code",{children:"tidemark console"})," shows all nodes."]}),n(ui,{nodes:r}),a&&n(y,{title:"Cluster",children:n(
Q,{of:{Id:n("code",{children:a.cluster_id}),Epoch:a.epoch,"Commit index":b(a.commit_index),Clock:n(x,{of:a.cluster_time}),
"Restore point":m}})})]})}})}var rs="20",st=(e="0")=>e==="0"?"":e;function ho(e){let t=[e.max_age&&`older than ${E(e.max_age)}`,e.max_messages!=="0"&&
`beyond the newest ${b(e.max_messages)}`,e.max_bytes!=="0"&&`beyond ${H(e.max_bytes)}`,e.acked_by_all&&"delivered to all\
 readers",e.acked_by.length&&`delivered to ${e.acked_by.join(", ")}`].filter(Boolean).join(" and ");return[t?`Trims what\
 is ${t}.`:"Trims nothing.",e.keep_at_least!=="0"&&`Keeps at least ${b(e.keep_at_least)}.`,e.cursor_max_idle&&`Removes c\
ursors that are idle for ${E(e.cursor_max_idle)}.`,e.compact_revisions_after&&`Compacts revisions after ${E(e.compact_revisions_after)}\
.`,e.archive_after&&`Archives what is older than ${E(e.archive_after)}, but for the newest ${b(st(e.keep_hot)||rs)}.`].filter(
Boolean).join(" ")}async function _o(e,t){let o=await _("TimelineService/SetPolicy",{policy:e,dry_run:!0},t);return`It w\
ould trim ${o.truncated?"at least ":""}${I(o.messages_trimmed,"message")} in ${b(o.timelines_trimmed)} of ${I(o.timelines_seen,
"timeline")}.`}var is={hours:{label:"Trim what is older than, in hours",hint:"720, or 30d"},messages:{label:"and beyond \
the newest so many messages"},keep:{label:"Always keep so many"},archive:{label:"Archive what is older than, in hours",hint:"\
720, or 30d"},hot:{label:"but for the newest so many messages",hint:rs}},ss={prefix:{label:"Prefix",hint:"conv/",required:!0},
...is},pi=e=>({hours:Xe(e.max_age),messages:st(e.max_messages),keep:st(e.keep_at_least),archive:Xe(e.archive_after),hot:st(
e.keep_hot)}),po=(e,t)=>({...t,prefix:t?.prefix??e.prefix,max_age:e.hours?Ze(e.hours):void 0,max_messages:e.messages||void 0,
keep_at_least:e.keep||void 0,archive_after:e.archive?Ze(e.archive):void 0,keep_hot:e.hot||void 0});function fo(e,t,...o){
let s=Object.entries({"max-age":Ie(e.hours??""),"max-messages":e.messages,"keep-at-least":e.keep,"archive-after":Ie(e.archive??
""),"keep-hot":e.hot,"max-bytes":st(t?.max_bytes),"cursor-max-idle":Xe(t?.cursor_max_idle),"compact-revisions-after":Xe(
t?.compact_revisions_after)}).map(([i,a])=>!!a&&`--${i}=${a}`),r=t?.acked_by.map(i=>`--acked-by=${i}`)??[];return A("pol\
icy","set",t?.prefix??(e.prefix||"PREFIX"),...s,t?.acked_by_all&&"--acked-by-all",...r,...o)}async function as(e,t){let{
max_age:o,max_messages:s,max_bytes:r,cursor_max_idle:i,compact_revisions_after:a,archive_after:c}=e;if(![o,s,r,i,a,c].some(
u=>parseFloat(u??""))&&!e.acked_by_all&&!e.acked_by?.length)throw new Error("give an age or a number of messages");return await _(
"TimelineService/SetPolicy",{policy:e},t),"The policy is set."}var cs="A retry of an archived message may be recognised \
only by its client time.",fi=n(p,{children:[n(M,{verb:"policy",title:"Try a policy",effect:"This changes nothing.",fields:ss,
command:e=>fo(e,void 0,"--dry-run"),run:async(e,t)=>_o(po(t),e)}),n(M,{verb:"policy",title:"Set a policy",fields:ss,command:e=>fo(
e),effect:`It replaces the whole policy of the prefix. What it trims is gone for good, so try it first.
        ${cs}`,run:async(e,t)=>{let{policies:o}=await _("TimelineService/ListPolicies",{},e);if(!t.archive&&o.some(s=>s.
prefix===t.prefix&&s.archive_after))throw new Error("the present policy archives, and this one would end that: use Edit \
in its row");return as(po(t),e)}})]}),hi=({of:e})=>n(M,{label:"Edit",title:`Edit the policy of ${e.prefix||"all timeline\
s"}`,fields:is,values:pi(e),command:t=>fo(t,e),effect:`Conditions without a field here stay. What the policy trims is go\
ne for good. ${cs}`,run:async(t,o)=>as(po(o,e),t)}),_i=({prefix:e})=>n(M,{label:"Remove",title:`Remove the policy of ${e||
"all timelines"}`,effect:"A policy with a shorter prefix then applies, and may trim more. What is archived stays there.",
command:()=>A("policy","remove",e),run:t=>_("TimelineService/SetPolicy",{policy:{prefix:e}},t).then(()=>"It is removed.")}),
ls=()=>n(y,{title:"Retention",tools:fi,children:[n("p",{class:"soft",children:"The policy with the longest prefix holds,\
 alone. You see those that you may set."}),n(k,{of:v(e=>_("TimelineService/ListPolicies",{},e)),children:({policies:e})=>n(
T,{name:"Policies",rows:e,id:t=>t.prefix,columns:{Prefix:({prefix:t})=>n("a",{href:F("timelines",{prefix:t}),children:t||
"all timelines"}),Conditions:ho,Actions:t=>n("div",{class:"row",children:[n(hi,{of:t}),n(_i,{prefix:t.prefix})]})}})})]});var go=e=>e.server_time?Re(e.server_time):0n,bo=e=>`${e.timeline}\0${BigInt(e.seq_id).toString(16).padStart(16,"0")}`,ds=(e,t)=>Number(
go(t)-go(e))||_t(bo(t),bo(e)),gi=(e,t)=>t.score-e.score||ds(e,t);function bi(e){let t=new Uint8Array([...new Uint8Array(
16),..._e(bo(e))]),o=new DataView(t.buffer);return o.setFloat64(0,e.score),o.setBigInt64(8,go(e)),ge(t).replaceAll("+","\
-").replaceAll("/","_").replaceAll("=","")}function ms(e,t,o){if(e.length===1)return e[0];let s=e.flatMap(d=>d.hits).sort(
t?gi:ds),r=s.slice(0,o),i=s.length>o||e.some(d=>d.next_page_token),a=e.some(d=>d.rebuilding),[c,m]=[e.map(d=>d.total),e.
map(d=>d.indexed_prefix)],u=e.flatMap(d=>d.indexed_since??[]);return{hits:r,rebuilding:a,next_page_token:i&&r.length?bi(
r.at(-1)):"",total:c.includes(void 0)?void 0:String(c.reduce((d,h)=>d+BigInt(h),0n)),lag:a?void 0:`${Math.max(...e.map(d=>parseFloat(
d.lag??"0")))}s`,indexed_prefix:m.includes("")?"":m.join(" or "),indexed_since:u.sort((d,h)=>Number(Re(h)-Re(d)))[0]}}var[ps,us]=[P.search_urls??[],20],yi=({found:e,shown:t})=>n(p,{children:[n(w,{tone:e.rebuilding?"warn":"",children:[e.total!==
void 0&&`${I(e.total,"hit")}. `,e.rebuilding?"The index is being built, and hits may be missing.":`The index is at most ${E(
e.lag)} behind.`,e.indexed_prefix&&` It has only timelines that begin with ${e.indexed_prefix}.`,e.indexed_since&&n(p,{children:[
" It has only messages since ",n(x,{of:e.indexed_since}),"."]})]}),n(T,{name:"Hits",rows:e.hits,empty:"Nothing that you \
may read matches.",columns:{Timeline:o=>n(J,{id:o.timeline}),SeqId:o=>o.seq_id!=="0"&&n(oe,{timeline:o.timeline,seq:o.seq_id}),
Time:o=>n(x,{of:o.server_time}),Sender:o=>o.sender,Text:o=>t||o.seq_id==="0"?n("span",{class:"payload",children:o.snippet.
map(({text:s,match:r})=>r?n("mark",{children:s}):s)}):n("span",{class:"soft",children:"masked"})}})]});function vi({params:e}){
let[t,o]=S(!1),{token:s,buttons:r}=G(e),{query:i,prefix:a,sender:c,type:m,timelines:u,best:d}=e,h={query:i,prefix:a,sender:c,
type:m,timelines:!!u,page_size:us,page_token:s,order:d?"SEARCH_ORDER_SCORE":"SEARCH_ORDER_NEWEST"},f=v(async L=>{let R=async O=>JSON.
parse(await he(O.replace(/\/$/,"")+"/tidemark.v1.SearchService/Search",h,L));return ms(await Promise.all(ps.map(R)),!!d,
us)},[h]),l=(L,R)=>n(X,{on:!!e[L],set:O=>B("search",{...e,[L]:O?"1":""}),children:R}),g=n(p,{children:[l("best","Best fi\
rst"),l("timelines","Find timelines"),n(X,{on:t,set:o,children:"Show payloads"})]});return n(y,{title:"Hits",tools:g,children:[
n(k,{of:f,children:L=>n(yi,{found:L,shown:t})}),r(f.data?.next_page_token)]})}function fs({params:e}){return ps.length?n(
p,{children:[n(W,{fields:{query:{label:"Words",hint:'word "a phrase" -not'},prefix:{label:"Prefix"},sender:{label:"Sende\
r"},type:{label:"Type"}},values:e,button:"Search",send:t=>B("search",{...e,...t})}),Object.keys(e).length>0&&n(vi,{params:e})]}):
n(w,{children:["No search server is known. Start one, and give its address with ",n("code",{children:"--search-url"}),"."]})}var wi=1e3;async function ki({id:e,from:t,before:o},s){if(o)return{before_seq_id:o};if(!t)return{newest:!0};if(/^\d+$/.test(
t))return{from_seq_id:t};let r=/^(\d{4}-\d\d-\d\d)(?:[ T](\d\d:\d\d(?::[\d.]+)?)(Z|[+-]\d\d:\d\d| UTC)?)?$/.exec(t);if(r){
let[,c,m="00:00",u="Z"]=r;return{from_time:new Date(`${c}T${m}${u.replace(" UTC","Z")}`).toISOString()}}let i={timeline:e,
message_id:t,without_content:!0},{message:a}=await _("TimelineService/Get",i,s);return{from_seq_id:a.seq_id}}async function Si(e,t,o,s){
let r=await ki(e,s);r.from_seq_id&&BigInt(r.from_seq_id)<BigInt(t.first_seq_id)&&(r.from_seq_id=t.first_seq_id);let i={timeline:t.
timeline,limit:q,max_bytes:262144,without_content:!o};return _("TimelineService/Read",{...i,...r},s)}function xi({params:e,
page:t,head:o,shown:s}){let[r,i,{id:a}]=[BigInt(t.first_seq_id),BigInt(t.last_seq_id),e],c=r>BigInt(o.first_seq_id),m=i>
0n&&i<BigInt(o.last_seq_id);return n(p,{children:[n("div",{class:"row",children:[n("button",{disabled:!e.from&&!e.before,
onClick:()=>B("timeline",{id:a}),children:"Newest"}),n("button",{disabled:!m,onClick:()=>B("timeline",{id:a,from:String(
i+1n)}),children:"Newer"}),n("button",{disabled:!c,onClick:()=>B("timeline",{id:a,before:String(r)}),children:"Older"}),
n("button",{disabled:!c,onClick:()=>B("timeline",{id:a,from:o.first_seq_id}),children:"Oldest"})]}),n(T,{name:"Messages",
rows:t.messages.toReversed(),id:u=>u.seq_id,columns:{SeqId:u=>n(oe,{timeline:o.timeline,seq:u.seq_id}),Time:u=>n(x,{of:u.
server_time}),Sender:u=>u.sender,Type:u=>u.type,Content:u=>n($e,{of:u,shown:s})}}),!c&&BigInt(o.first_seq_id)>1n&&n(w,{children:[
"Everything before #",o.first_seq_id," is gone: it was trimmed, deleted with an earlier timeline of this name, or left o\
ut of an import. To a participant, what precedes its join is gone too. There are no other gaps in a timeline."]})]})}function Ti({
timeline:e}){let[t,o]=S(),{token:s,buttons:r}=G(t),i=v(a=>_("TimelineService/ListCursors",{timeline:e,read_at_least:t,page_size:q,
page_token:s},a),[t,s]);return n(y,{title:"Cursors",children:[n(W,{fields:{n:{label:"Who has read up to SeqId"}},button:"\
Ask",send:a=>o(a.n||void 0)}),n(k,{of:i,children:({cursors:a})=>n(T,{name:"Cursors",rows:a,empty:"Nobody.",columns:{Reader:c=>c.
reader,Delivered:c=>b(c.delivered_seq_id),Read:c=>b(c.read_seq_id),Updated:c=>n(x,{of:c.updated_at})}})}),r(i.data?.next_page_token)]})}
function Ai({timeline:e}){let{token:t,buttons:o}=G(),s=v(r=>_("TimelineService/ListRecipients",{timeline:e,page_size:q,page_token:t},
r),[t]);return n(y,{title:"Recipients",children:[n(k,{of:s,children:r=>n(p,{children:[n("p",{children:[I(r.count,"recipi\
ent"),", in version ",r.version," of the set."]}),n("div",{class:"row",children:r.inboxes.map(i=>n(J,{id:i}))})]})}),o(s.
data?.next_page_token)]})}function Ci({timeline:e}){let[t,o]=S(!1),s=v(async r=>{let{policies:i}=await _("TimelineServic\
e/ListPolicies",{},r),a=i.findLast(({prefix:c})=>e.startsWith(c)&&(c||e[0]!=="_"));return{policy:a,effect:a&&t?await _o(
{...a,prefix:e},r):""}},[t]);return n(y,{title:"Retention",children:n(k,{of:s,children:({policy:r,effect:i})=>r?n(p,{children:[
n(Q,{of:{"Policy of":r.prefix||"all timelines",Conditions:ho(r)}}),i?n(w,{children:["Of the timelines whose ids begin wi\
th ",e,": ",i]}):n("div",{children:n("button",{onClick:()=>o(!0),children:"What would it trim?"})})]}):n("p",{children:"\
No policy that you may see applies."})})})}var Pi=e=>!/^(inbox\/|_)/.test(e),hs=e=>[e.first_seq_id,e.last_seq_id,e.count].
join();function _s({params:e}){let{id:t="",from:o,before:s}=e,[[r,i],[a,c]]=[S(!1),S(!1)],m=v(async(f,l)=>{let g=(await _(
"TimelineService/GetTimeline",{timeline:t,without_content:!r},f)).timeline,L=l&&hs(l.head)===hs(g);return{head:g,page:L?
l.page:await Si(e,g,r,f)}},[o,s,r],a&&!o&&!s?wi:0),u=m.data?.head;return n(p,{children:[n(y,{title:"Messages",tools:n(p,
{children:[n(X,{on:a&&!o&&!s,set:f=>(c(f),B("timeline",{id:t})),children:"Live"}),n(ke,{verb:"read",timeline:t,on:r,set:i})]}),
children:[n(W,{fields:{from:{label:"From SeqId, time or message id",hint:"2026-12-24 18:00"}},values:{from:o},button:"Go",
send:f=>B("timeline",{id:t,...f})}),n(k,{of:m,children:f=>n(xi,{params:e,shown:r,...f})})]}),Pi(t)&&n(jn,{timeline:t}),n(
"div",{class:"columns",children:[u&&n(y,{title:"Head",children:n(Q,{of:{Holds:`${I(u.count,"message")}, ${H(u.bytes)}`,SeqIds:`${b(
u.first_seq_id)} to ${b(u.last_seq_id)}`,Created:n(x,{of:u.created_at}),Digest:r&&n("code",{children:we(u.digest)}),Attributes:St(
u.attributes)&&n("span",{class:"payload",children:St(u.attributes)})}})}),n(Ci,{timeline:t}),n(Ti,{timeline:t}),n(Ai,{timeline:t})]})]})}var gs=new Map([["id","TIMELINE_ORDER_UNSPECIFIED"],["messages","TIMELINE_ORDER_MESSAGES"],["size","TIMELINE_ORDER_BYTES"],
["activity","TIMELINE_ORDER_ACTIVITY"]]);async function bs(e,t,o){try{return await _("TimelineService/ListTimelines",{...e,
without_content:!0},o)}catch(s){let r=s instanceof U&&s.transient;throw t&&r?new Error(`${s.message}. Ask again, or give\
 a longer prefix`):s}}function Ri({prefix:e}){let t=v(o=>bs({prefix:e,count_only:!0},!0,o));return n(k,{of:t,children:o=>n(
"span",{role:"status",children:I(o.count,"timeline")})})}function ys({params:{prefix:e,by:t="id"}}){let[[o,s],[r,i]]=[S(),
S(0)],{token:a,buttons:c}=G(e,t),m={prefix:e,order:gs.get(t),page_size:q,page_token:a},u=v(f=>bs(m,t!=="id",f),[m,r]),d=o&&
o.prefix===e?n(Ri,{prefix:e},e):n("button",{onClick:()=>s({prefix:e}),children:"Count them"}),h=f=>f===t?i(r+1):B("timel\
ines",{prefix:e,by:f});return n(p,{children:[n(W,{fields:{prefix:{label:"Prefix",hint:"conv/"}},values:{prefix:e},button:"\
List",send:f=>B("timelines",f)}),n(y,{title:e?`Beginning with ${e}`:"All that you may see",tools:d,children:[n("div",{class:"\
row",children:[n("span",{class:"soft",children:"Sort by"}),[...gs.keys()].map(f=>n(X,{on:f===t,set:()=>h(f),children:f}))]}),
n("small",{class:"soft",children:"To count, and for each page in another order than by id, the node looks at each timeli\
ne with the prefix."}),n(k,{of:u,children:({timelines:f})=>n(T,{name:"Timelines",rows:f,columns:{Timeline:l=>n(J,{id:l.timeline}),
Messages:l=>b(l.count),Size:l=>H(l.bytes),"Last SeqId":l=>b(l.last_seq_id),"Last entry":l=>n(x,{of:l.last_server_time})}})}),
c(u.data?.next_page_token)]})]})}function yo(e){de.set(e),location.reload()}function vs({problem:e}){let[t,o]=S(e??(de.get()&&"the cluster refuses this k\
ey or token")),s=(r="")=>/^[!-~]+$/.test(r)?yo(r):o("that is no key or token");return n("main",{class:"narrow",children:[
n("h1",{children:"Tidemark"}),n(y,{title:"Sign in",children:[t&&n(w,{tone:"bad",children:["Not signed in: ",t,"."]}),n(W,
{fields:{token:{label:"API key or token",type:"password",required:!0}},button:"Sign in",send:r=>s(r.token?.trim())}),P.oidc_issuer&&
n("button",{onClick:()=>cn().catch(r=>o(r.message)),children:["Sign in at ",new URL(P.oidc_issuer).host]}),n("p",{class:"\
soft",children:"You can do here what your grants allow. This tab keeps the key until you close it."})]})]})}var ws=new Map([["overview",["Overview",ns]],["members",["Members",ts]],["timelines",["Timelines",ys]],["timeline",["Tim\
eline",_s,"timelines"]],["conversations",["Conversations",Fn]],["message",["Message",os]],["search",["Search",fs]],["dev\
ices",["Devices",Un]],["hooks",["Hooks",Zn]],["changes",["Changes",Dn]],["policies",["Policies",ls]],["archive",["Archiv\
e",Pn]],["access",["Keys and grants",Tn]],["trail",["Audit trail",Mn]],["backups",["Backups",On]],["runbook",["Runbooks",
pn,"overview"]]]);function Ni({caller:e}){let{page:t,params:o}=Xo(),[s,r]=S(),[i,a,c=t]=ws.get(t)??["No such page",()=>null],
m=t==="timeline"?`${i} ${o.id??""}`:i,u=fe(null);return te(()=>{document.title=`${m} \xB7 Tidemark`,u.current.focus()},[
m]),n(ie.Provider,{value:{caller:e,ask:r},children:[n("div",{class:"shell",children:[n("header",{children:[n("button",{class:"\
skip",onClick:()=>u.current.focus(),children:"Skip to the content"}),n("div",{class:"brand",children:[n("img",{src:"icon\
.svg",alt:"",width:"24",height:"24"}),"Tidemark"]}),n("nav",{"aria-label":"Pages",children:[...ws].map(([d,[h,,f]])=>!f&&
n("a",{href:F(d),"aria-current":d===c?"page":void 0,children:h}))}),n("div",{class:"caller row",children:[n("span",{class:"\
soft",children:e.method==="anonymous"?"Nobody has to sign in":`${e.principal}, by ${e.method}`}),de.get()&&n("button",{onClick:()=>yo(
""),children:"Sign out"})]})]}),n("main",{children:[n("h1",{ref:u,tabIndex:-1,children:m}),n(fn,{quiet:c==="overview"||c===
"members"}),n(a,{params:o},m)]})]}),s&&n(Qo,{action:s,closed:()=>r(void 0)})]})}function $i({problem:e}){let[t,o]=S(!!e);
te(()=>addEventListener("refused",()=>o(!0)),[]);let s=v(r=>_("AccessService/WhoAmI",{},r));return t?n(vs,{problem:e}):s.
data?n(Ni,{caller:s.data}):n("main",{class:"narrow",children:[n("h1",{children:"Tidemark"}),n(k,{of:s,children:()=>null})]})}
var Mi=await ln().then(()=>{},e=>e.message);Io(n($i,{problem:Mi}),document.getElementById("app"));
